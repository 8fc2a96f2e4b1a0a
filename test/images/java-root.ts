import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import type { Progress } from "../cluster/binaries.ts";
import { ensurePackages } from "../cluster/prerequisites.ts";
import { run } from "../cluster/run.ts";
import { cachedLayer } from "./image-cache.ts";
import { contentKey, copyProgram, type Layer, libraryPath, sharedLibraries } from "./image-writer.ts";
import { type Jdk, machineJdk } from "./jdk.ts";

/** The location of the Java runtime in the images. */
export const javaHome = "/opt/java";

/**
 * Returns the base layer of all Java images. It contains a small Java runtime built from `jdk`, bash for
 * the engines' start scripts, busybox for the other commands that they call, and the C library.
 * @throws if there is no JDK
 */
export async function javaBaseLayer(progress: Progress, jdk = machineJdk): Promise<Layer> {
  // jlink runs objcopy to strip the runtime's libraries.
  await ensurePackages(progress, { busybox: "/bin/busybox", binutils: "/usr/bin/objcopy" });
  return cachedLayer("java-root", await javaBaseLayerKey(jdk), async (root) => {
    progress("making a Java runtime (about 30 s, once)");
    makeDirectories(root);
    await addShell(root);
    await addJava(root, jdk);
  });
}

/** Returns the layer's cache key, which changes with the JDK and with this file. */
export async function javaBaseLayerKey(jdk = machineJdk): Promise<string> {
  return contentKey([await run([jdk.java, "-Xinternalversion"])], [import.meta.filename]);
}

/** `java.se` is included because the engine's start script requires it. */
const modules = [
  "java.se",
  "jdk.httpserver",
  "jdk.jcmd",
  "jdk.jfr",
  "jdk.management",
  "jdk.management.agent",
  "jdk.naming.dns",
  "jdk.net",
  "jdk.unsupported",
  "jdk.zipfs",
];

/** The native libraries of java.desktop. They are unused, and their dependencies would pull in X11. */
const desktopLibraries =
  /lib(awt|awt_headless|awt_xawt|fontmanager|freetype|harfbuzz|javajpeg|jawt|jsound|lcms|mlib_image|splashscreen)\.so$/;

function makeDirectories(root: string): void {
  for (const directory of ["usr/bin", "usr/sbin", "usr/lib", "usr/lib64", "etc", "proc", "sys", "dev", "opt"]) {
    mkdirSync(join(root, directory), { recursive: true });
  }
  for (const name of ["bin", "sbin", "lib", "lib64"]) symlinkSync(`usr/${name}`, join(root, name));
  mkdirSync(join(root, "tmp"));
  chmodSync(join(root, "tmp"), 0o1777);
  // No public engine image has an entry for user 1000, which members run as.
  writeFileSync(join(root, "etc/passwd"), "root:x:0:0:root:/:/bin/sh\n");
  writeFileSync(join(root, "etc/group"), "root:x:0:\n");
  writeFileSync(join(root, "etc/nsswitch.conf"), "passwd: files\ngroup: files\nhosts: files dns\n");
}

async function addShell(root: string): Promise<void> {
  await copyProgram("/bin/bash", root, "usr/bin/bash");
  await copyProgram("/bin/busybox", root, "usr/bin/busybox");
  await copyProgram("/usr/bin/arch", root, "usr/bin/arch");
  symlinkSync("bash", join(root, "usr/bin/sh"));
  for (const applet of (await run(["busybox", "--list"])).trim().split("\n")) {
    const link = join(root, "usr/bin", applet);
    // The public Jet 4.5 image has neither curl nor wget.
    if (applet !== "wget" && !existsSync(link)) symlinkSync("busybox", link);
  }
}

async function addJava(root: string, jdk: Jdk): Promise<void> {
  const home = join(root, javaHome);
  if (jdk.home) copyRuntime(jdk.home, home);
  else await linkRuntime(home);
  await addLibraries(root, home);
  symlinkSync(`${javaHome}/bin/java`, join(root, "usr/bin/java"));
  // The JVM validates its class data sharing archive against the timestamps of its source files, which are all 0 in an
  // image.
  await run(["find", home, "-exec", "touch", "-h", "-d", "@0", "{}", "+"]);
  await run([join(home, "bin/java"), "-Xshare:dump"], { timeoutMillis: 120_000 });
}

async function linkRuntime(home: string): Promise<void> {
  const options = ["--add-modules", modules.join(","), "--strip-debug", "--no-header-files", "--no-man-pages"];
  await run(["jlink", ...options, "--output", home], { timeoutMillis: 300_000 });
}

/** The JDK of conda-forge lacks the module files that jlink needs. */
function copyRuntime(source: string, home: string): void {
  const filter = (file: string) => !/(\.(zip|sym|jsa|debuginfo)|\/fonts)$/.test(file);
  for (const part of ["bin", "conf", "lib"]) {
    cpSync(join(source, part), join(home, part), { recursive: true, dereference: true, filter });
  }
}

async function addLibraries(root: string, home: string): Promise<void> {
  const files = readdirSync(home, { recursive: true, encoding: "utf8" })
    .filter((file) => (file.endsWith(".so") && !desktopLibraries.test(file)) || file === "bin/java")
    .map((file) => join(home, file));
  const own = `${dirname(realpathSync(home))}/`;
  const wanted = new Set<string>();
  for (const file of files) for (const library of await sharedLibraries(file)) wanted.add(library);
  for (const library of wanted) {
    if (!realpathSync(library).startsWith(own)) await copyProgram(library, root, libraryPath(library));
  }
}
