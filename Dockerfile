# The operator's image: docker build -t jet-operator .
# Docker needs its buildx plugin, without which the next step fails with "failed to parse platform".
# Built on the builder's own platform, for all: the bundle is the same, and the image runs nothing while it is made.
FROM --platform=$BUILDPLATFORM node:26-slim AS build
WORKDIR /src
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY LICENSE tsconfig.json ./
COPY scripts/build.ts scripts/bundle.ts scripts/licenses.ts scripts/
COPY src src
RUN node scripts/build.ts operator

FROM node:26-slim
# One arena, and fixed thresholds instead of growing ones: freed memory goes back to the system (13 MB at rest).
ENV NODE_ENV=production MALLOC_ARENA_MAX=1 MALLOC_TRIM_THRESHOLD_=131072 MALLOC_MMAP_THRESHOLD_=131072
WORKDIR /app
COPY --from=build /src/dist ./
# A number, so that runAsNonRoot can judge it. Nothing is written: the root file system may be read-only.
USER 65532:65532
# What these flags give is in docs/design/connections.md#operator-memory.
ENTRYPOINT ["node", "--max-semi-space-size=4", "--initial-old-space-size=32", "--heap-growing-percent=15", \
  "--no-memory-reducer", "--no-parallel-scavenge", "--no-opt", "--no-maglev-inlining", "--max-lazy", "/app/main.mjs"]
