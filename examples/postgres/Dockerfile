FROM --platform=$BUILDPLATFORM maven:3.9-eclipse-temurin-17 AS build
WORKDIR /build
COPY pom.xml ./
COPY src src
RUN mvn --batch-mode --quiet package

# The operator only copies the jar out of this image, so the image needs `cp` but no Java.
FROM busybox:1.37
COPY --from=build /build/target/balances.jar /jobs/balances.jar
USER 65534:65534
