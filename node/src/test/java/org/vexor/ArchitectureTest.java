package org.vexor;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Enforces docs/architecture.md: the dependencies between modules, and the rules for packages and
/// files.
final class ArchitectureTest {
  /// The Vexor modules that each module may depend on, besides `base`.
  private static final Map<String, Set<String>> DEPENDENCIES =
      Map.ofEntries(
          Map.entry("base", Set.of()),
          Map.entry("linux", Set.of()),
          Map.entry("packet", Set.of("linux")),
          Map.entry("netty", Set.of("linux", "packet")),
          Map.entry("quic", Set.of("linux", "packet", "netty")),
          Map.entry("masque", Set.of("linux", "packet", "netty", "quic")),
          Map.entry("solana", Set.of()),
          Map.entry("gossip", Set.of("solana", "packet")),
          Map.entry("turbine", Set.of("solana", "packet")),
          Map.entry("tpu", Set.of("solana", "packet", "netty", "quic")),
          Map.entry("votor", Set.of("solana", "quic")),
          Map.entry(
              "runtime", Set.of("solana", "packet", "quic", "gossip", "turbine", "tpu", "votor")),
          Map.entry(
              "localnet",
              Set.of("runtime", "solana", "packet", "quic", "gossip", "turbine", "tpu", "votor")),
          Map.entry(
              "serve",
              Set.of(
                  "linux", "packet", "netty", "quic", "solana", "gossip", "turbine", "tpu",
                  "runtime", "proto")),
          Map.entry(
              "gateway", Set.of("linux", "packet", "netty", "quic", "masque", "solana", "runtime")),
          Map.entry(
              "node",
              Set.of(
                  "serve",
                  "gateway",
                  "linux",
                  "packet",
                  "netty",
                  "quic",
                  "masque",
                  "solana",
                  "gossip",
                  "turbine",
                  "tpu",
                  "votor",
                  "runtime",
                  "localnet")),
          Map.entry("testkit", Set.of("linux", "packet", "solana")));

  /// Comment lines do not count.
  private static final int MAX_FILE_LINES = 400;

  /// Files that may exceed `MAX_FILE_LINES`, with the reason.
  private static final Map<String, String> LONG_FILES =
      Map.of(
          "PacketPortContract.java", "a contract is one class that each implementation inherits");

  /// Facade classes in a module's root package. A facade depends on the module's subpackages, which
  /// depend on the root package, so facades are exempt from the check for package cycles. Library
  /// code must not use a facade.
  private static final Set<String> FACADES = Set.of("org.vexor.packet.UdpPort");

  /// Matches the names of the methods and constructors that open an outbound connection.
  private static final Pattern OPENS_CONNECTION =
      Pattern.compile(
          String.join(
              "|",
              "java.net.Socket.<init>",
              "java.net.URL.open",
              "java.net.http.HttpClient.new",
              "java.net.http.HttpRequest.newBuilder",
              "java.nio.channels.(Asynchronous)?SocketChannel.open",
              "javax.net.*SocketFactory.createSocket",
              "io.netty.bootstrap.Bootstrap.connect",
              "io.nats.client.Nats.connect",
              "io.grpc.*(ChannelBuilder.for|newChannelBuilder)"));

  /// The only classes, outside the test kit and the examples, that may call a method that matches
  /// `OPENS_CONNECTION`.
  private static final Set<String> TCP_CLIENTS =
      Set.of(
          // Connects only to the process's own listener.
          "org.vexor.gateway.proxy.ListenerProbe",
          "org.vexor.base.net.Connector",
          // Library clients that open their own sockets, but ask Connector whether to use a proxy.
          "org.vexor.serve.stream.nats.NatsConnector",
          "org.vexor.masque.link.TcpDialer",
          "org.vexor.serve.stream.grpc.GrpcClient",
          // Servers that connect on behalf of their clients.
          "org.vexor.masque.proxy.outbound.TcpDialer",
          "org.vexor.gossip.bootstrap.IpEchoServer",
          // These connect only to a Unix socket.
          "org.vexor.base.net.UnixSocketFile",
          "org.vexor.node.status.StatusClient");

  private static JavaClasses vexorClasses;
  private static Path repositoryRoot;

  @BeforeAll
  static void importClasses() {
    // The rules need only the names of the JDK's and the libraries' classes.
    ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
    vexorClasses =
        new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("/org/vexor/proto/")) // generated code
            .importPackages("org.vexor");
    repositoryRoot = Path.of("").toAbsolutePath();
    // The repository root is the directory that contains the launcher script "vexor".
    while (!Files.exists(repositoryRoot.resolve("vexor"))) {
      repositoryRoot = repositoryRoot.getParent();
    }
  }

  @Test
  void modulesUseOnlyTheirAllowedDependencies() {
    DEPENDENCIES.forEach(
        (module, allowed) -> {
          List<String> forbidden =
              DEPENDENCIES.keySet().stream()
                  .filter(other -> !other.equals("base"))
                  .filter(other -> !other.equals(module) && !allowed.contains(other))
                  .map(other -> "org.vexor." + other + "..")
                  .toList();
          noClasses()
              .that()
              .resideInAPackage("org.vexor." + module + "..")
              .should()
              .dependOnClassesThat()
              .resideInAnyPackage(forbidden.toArray(String[]::new))
              .allowEmptyShould(true)
              .check(vexorClasses);
        });
  }

  @Test
  void everyPackageBelongsToAModule() {
    Set<String> modules = new TreeSet<>();
    vexorClasses.forEach(type -> modules.add(type.getPackageName().split("\\.", -1)[2]));
    modules.removeAll(DEPENDENCIES.keySet());
    // The examples may depend on every module, and only some builds put them on the class path.
    modules.remove("examples");
    assertEquals(Set.of(), modules, "packages missing from DEPENDENCIES");
    assertTrue(
        vexorClasses.contain("org.vexor.node.Main"), "the imported classes must include Main");
  }

  @Test
  void packagesHaveNoCycles() {
    SlicesRuleDefinition.slices()
        .matching("org.vexor.(**)")
        .should()
        .beFreeOfCycles()
        .ignoreDependency(isFacade(), alwaysTrue())
        .check(vexorClasses);
  }

  private static DescribedPredicate<JavaClass> isFacade() {
    return DescribedPredicate.describe("facades", type -> FACADES.contains(type.getName()));
  }

  @Test
  void librariesDoNotUseFacades() {
    noClasses()
        .that(not(isFacade()))
        .and(not(resideInAnyPackage("org.vexor.node..", "org.vexor.examples..")))
        .should()
        .dependOnClassesThat(isFacade())
        .check(vexorClasses);
  }

  /// Outbound TCP that does not use `Connector` would bypass proxies and `--masque-policy require`.
  @Test
  void onlyListedClassesOpenOutboundTcp() {
    var violations = new TreeSet<String>();
    for (JavaClass type : vexorClasses) {
      String name = type.getName().replaceFirst("\\$.*", "");
      if (!TCP_CLIENTS.contains(name) && !name.matches("org\\.vexor\\.(testkit|examples)\\..*")) {
        type.getCodeUnitAccessesFromSelf().stream()
            .filter(call -> OPENS_CONNECTION.matcher(call.getTarget().getFullName()).lookingAt())
            .forEach(call -> violations.add(call.getDescription()));
      }
    }
    assertEquals(Set.of(), violations, "outbound TCP must use org.vexor.base.net.Connector");
  }

  /// `UserSwitch` only passes the variables on, and the examples use only the public API.
  @Test
  void variablesAreReadThroughEnvironment() {
    assertEquals(
        List.of(),
        vexorClasses.stream()
            .filter(
                type ->
                    !type.getName()
                        .matches(".*\\.(Environment|UserSwitch|(testkit|examples)\\..*)"))
            .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
            .filter(call -> call.getTarget().getFullName().startsWith("java.lang.System.getenv("))
            .map(call -> call.getDescription())
            .toList(),
        "use org.vexor.base.text.Environment, which removes trailing line ends");
  }

  /// The wall clock steps, so an interval that is measured with it can stall or expire at once.
  @Test
  void onlyListedClassesUseTheWallClock() {
    Map<String, String> uses = WallClockRule.firstUseByClass(vexorClasses);
    var unused = new TreeSet<>(WallClockRule.PERMITTED.keySet());
    unused.removeAll(uses.keySet());
    uses.keySet().removeAll(WallClockRule.PERMITTED.keySet());
    assertEquals(
        Map.of(),
        uses,
        "measure intervals with nanoTime(); for a timestamp, add the class to WallClockRule");
    assertEquals(Set.of(), unused, "classes in WallClockRule that no longer use the wall clock");
  }

  @Test
  void closeMethodsWaitOnlyThroughShutdown() {
    assertEquals(
        List.of(),
        vexorClasses.stream()
            .filter(type -> !type.getName().startsWith("org.vexor.testkit."))
            .flatMap(type -> type.getMethodCallsFromSelf().stream())
            .filter(call -> call.getOrigin().getName().matches("close|onClose|stop"))
            .filter(
                call ->
                    call.getTarget()
                        .getFullName()
                        .matches("(java.lang.Thread.join|.*awaitTermination)[(].*"))
            .map(call -> call.getDescription())
            .toList(),
        "an interrupt must not end the wait: use org.vexor.base.Shutdown");
  }

  @Test
  void onlyTheLinuxModuleCallsForeignFunctions() {
    noClasses()
        .that(not(resideInAnyPackage("org.vexor.linux..", "org.vexor.testkit..")))
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName("java.lang.foreign.Linker")
        .check(vexorClasses);
  }

  @Test
  void onlyListedModulesUseNetty() {
    noClasses()
        .that(
            not(
                resideInAnyPackage(
                    "org.vexor.netty..",
                    "org.vexor.quic..",
                    "org.vexor.masque..",
                    "org.vexor.solana.http",
                    "org.vexor.solana.rpc",
                    "org.vexor.serve..",
                    "org.vexor.gateway..",
                    "org.vexor.node..",
                    "org.vexor.examples..")))
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.netty..")
        .check(vexorClasses);
  }

  /// The forbidden Agrona types need `--add-opens` for `jdk.internal.misc`, which every user of the
  /// libraries would then have to pass.
  @Test
  void noCodeNeedsAddOpens() {
    noClasses()
        .that(not(resideInAPackage("org.vexor.bench..")))
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            "org\\.agrona\\.(concurrent\\.(UnsafeBuffer|.*Queue|ringbuffer\\..*)|UnsafeApi|.*Buffer)")
        .check(vexorClasses);
  }

  @Test
  void userSuppliedFilesAreReadOnlyThroughUserFile() {
    String fileReadingMethods =
        "java\\.nio\\.file\\.Files\\.(read(AllBytes|AllLines|String)|lines|new(BufferedReader|InputStream))\\(.*"
            + "|java\\.io\\.File(InputStream|Reader)\\..*|java\\.nio\\.file\\.Path\\.toFile\\(.*";
    Pattern readsFile = Pattern.compile(fileReadingMethods);
    // Exempt are the base module (which contains UserFile), the development tools, and the classes
    // that read only kernel files, system files or binary formats.
    String exemptClasses =
        "org\\.vexor\\.(base|linux|packet|testkit|bench|examples|gateway\\.(ip|host)|turbine\\.(store|capture))\\..*"
            + "|.*\\.(BlsLibrary|CheckpointFile|FailedStarts|HostCounters|LedgerImportCommand|ProcessMetrics|SystemTrust|TableFile|VectorWidth)(\\$.*)?";
    assertEquals(
        List.of(),
        vexorClasses.stream()
            .filter(type -> !type.getName().matches(exemptClasses))
            .flatMap(type -> type.getAccessesFromSelf().stream())
            .filter(access -> readsFile.matcher(access.getTarget().getFullName()).matches())
            .map(access -> access.getDescription())
            .toList(),
        "user-supplied files must be read with org.vexor.base.text.UserFile");
  }

  @Test
  void everyPackageIsNullMarked() {
    List<String> unmarked =
        vexorClasses.stream()
            .map(JavaClass::getPackage)
            .distinct()
            .filter(javaPackage -> !javaPackage.isAnnotatedWith(NullMarked.class))
            .map(JavaPackage::getName)
            .toList();
    assertEquals(List.of(), unmarked, "packages without a @NullMarked package-info.java");
  }

  @Test
  void classNamesHaveNoGenericSuffix() {
    classes()
        .should()
        .haveNameNotMatching(".*(Util|Utils|(?<!Key)Manager|Helper)(\\$.*)?")
        .check(vexorClasses);
  }

  @Test
  void filesAreShortEnoughToRead() throws IOException {
    var tooLong = new ArrayList<String>();
    for (Path file : javaFiles()) {
      long lines = lineCount(file);
      if (lines > MAX_FILE_LINES && !LONG_FILES.containsKey(file.getFileName().toString())) {
        tooLong.add(repositoryRoot.relativize(file) + ": " + lines + " lines");
      }
    }
    assertEquals(List.of(), tooLong, "files over " + MAX_FILE_LINES + " lines");
  }

  private static List<Path> javaFiles() throws IOException {
    var files = new ArrayList<Path>();
    Files.walkFileTree(
        repositoryRoot,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            String name = directory.getFileName().toString();
            boolean isSource =
                directory.equals(repositoryRoot)
                    || !(name.startsWith(".") || name.equals("target"));
            return isSource ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.toString().endsWith(".java")) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return files;
  }

  private static long lineCount(Path file) {
    try (var lines = Files.lines(file)) {
      return lines.filter(line -> !line.stripLeading().startsWith("//")).count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
