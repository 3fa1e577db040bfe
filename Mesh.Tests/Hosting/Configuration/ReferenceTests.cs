using System.Net;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Routing;
using Mesh.Tests.Support;

namespace Mesh.Tests.Hosting;

[Fast]
public sealed class ReferenceTests
{
    private readonly MeshOptions _defaults = TestDeployment.Options(string.Empty);

    [Fact]
    public void ANodeThatNobodySetUpIsAloneOnItsMachine() => Assert.Equivalent(
        new NodeOptions("box", "127.0.0.1", "127.0.0.1", 4053, 4054, [], [], 1) { MinThreads = 32, Zone = "" },
        _defaults.Node,
        strict: true);

    [Fact]
    public void AnOnlySeedLooksForOthersFirst() => Assert.Equal(
        new FormationOptions(false, TimeSpan.FromSeconds(8), TimeSpan.FromSeconds(20)),
        _defaults.Formation);

    [Fact]
    public void RequestsHaveTheirDocumentedLimits() => Assert.Equal(
        new RequestLimits(
            TimeSpan.FromSeconds(5),
            TimeSpan.FromSeconds(30),
            1_048_576,
            65_536,
            new RetryOptions(0.2, 3, 3, TimeSpan.FromMilliseconds(25), TimeSpan.FromMilliseconds(250))),
        _defaults.Requests);

    [Fact]
    public void RequestIdsAreRememberedForAMinute() =>
        Assert.Equal(new DedupOptions(TimeSpan.FromMinutes(1), 64 << 20), _defaults.Dedup);

    [Fact]
    public void AMebibyteOfDecisionsIsRemembered() => Assert.Equal(1 << 20, _defaults.Decisions * Decision.Bytes);

    [Fact]
    public void ADrainIsAnnouncedForASecondAndEndsAfterFifteen() =>
        Assert.Equal(new DrainOptions(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(15)), _defaults.Drain);

    [Fact]
    public void LinksHaveTheirDocumentedLimits() => Assert.Equal(
        new LinkOptions(4 << 20, TimeSpan.FromSeconds(2), TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(1), 1_024)
        {
            FullMesh = 16,
            IdleAfter = TimeSpan.FromMinutes(1),
        },
        _defaults.Links);

    [Fact]
    public void DetectionHasItsDocumentedPace() => Assert.Equal(
        new DetectionOptions(
            TimeSpan.FromMilliseconds(500),
            TimeSpan.FromMilliseconds(50),
            TimeSpan.FromMilliseconds(250),
            8,
            8,
            TimeSpan.FromMilliseconds(125),
            200,
            2,
            TimeSpan.FromMilliseconds(25),
            8),
        _defaults.Detection);

    [Fact]
    public void ALeaseEndsWellBeforeDowningAndANodeWithoutOneSomeTimeAfterIt() => Assert.Equal(
        new LeaseOptions(TimeSpan.FromSeconds(4), TimeSpan.FromSeconds(15)), _defaults.Lease);

    [Fact]
    public void EjectionHasItsDocumentedLimits() => Assert.Equal(
        new EjectionOptions(true, 5, 20, 0.8, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(60)),
        _defaults.Ejection);

    [Fact]
    public void PbmListensOnThisMachineOnly() => Assert.Equal(new PbmOptions("127.0.0.1", 9110, true), _defaults.Pbm);

    [Fact]
    public void AThousandLinesOfTheLogAreKeptAndItIsForPeople() => Assert.Equal(new LogOptions(1_000, IsJson: false), _defaults.Log);

    [Fact]
    public void RingsHave256PointsPerWeight() => Assert.Equal(256, _defaults.Ring.PointsPerWeight);

    [Fact]
    public void NoServiceIsOfferedUnlessADeploymentNamesIt() => Assert.Empty(_defaults.Services);

    [Fact]
    public void AServiceTakesTheDefaultsThatItDoesNotChange()
    {
        var service = Assert.Single(TestDeployment.Options("mesh.services.echo { idempotent = on, queue-limit = 0 }").Services);

        Assert.Equal(
            new ServiceDefinition
            {
                Name = "echo",
                Policy = "consistent-hash",
                KeylessPolicy = "round-robin",
                LoadFactor = null,
                SlowStart = TimeSpan.FromSeconds(10),
                Affinity = Affinity.Auto,
                Idempotent = true,
                Hedge = false,
                Concurrency = 256,
                QueueLimit = 0,
                MailboxLimit = 1_024,
                PassivateAfter = TimeSpan.FromMinutes(2),
                DeactivateTimeout = TimeSpan.FromSeconds(5),
                MaxQueueWait = TimeSpan.FromSeconds(1),
                RowReads = RowReads.Auto,
            },
            service);
    }

    [Fact]
    public void ADeploymentMayChangeTheDefaultsOfAllServices()
    {
        var services = TestDeployment.Options("""
            mesh.service-defaults.concurrency = 7
            mesh.services.one.idempotent = on
            mesh.services.two.concurrency = 8
            """).Services;

        Assert.Equal([7, 8], services.Select(service => service.Concurrency));
    }

    [Fact]
    public void AServiceThatCodeAddsTakesItsSectionOrTheDefaults()
    {
        var options = TestDeployment.Options("mesh.services.one.concurrency = 3").WithServices(new Dictionary<string, Type>
        {
            ["one"] = typeof(Answering),
            ["two"] = typeof(Answering),
        });

        Assert.Equal((3, typeof(Answering)), (options.DefinitionOf("one").Concurrency, options.DefinitionOf("one").Type));
        Assert.Equal((256, typeof(Answering)), (options.DefinitionOf("two").Concurrency, options.DefinitionOf("two").Type));
    }

    [Theory]
    [InlineData("Bad Name", typeof(Answering), "name")]
    [InlineData("good", typeof(string), "type")]
    public void AServiceThatCodeAddsAmissIsRefused(string name, Type type, string parameter) => Assert.Throws<ArgumentException>(
        parameter,
        () => ServiceDefinitionReader.Check(name, type));

    [Theory]
    [InlineData("127.0.0.1", "127.0.0.1")]
    [InlineData("10.0.0.1", "10.0.0.1")]
    [InlineData("10.9.9.9", "0.0.0.0")]
    [InlineData("localhost", "127.0.0.1")]
    [InlineData("LOCALHOST", "127.0.0.1")]
    [InlineData("localhost.", "127.0.0.1")]
    [InlineData("node1", "0.0.0.0")]
    [InlineData("", "0.0.0.0")]
    public void ANodeListensOnItsHostnameWhenThatIsAnAddressOfItsMachine(string hostname, string listensOn)
    {
        var node = TestDeployment.Options($"mesh.node.hostname = \"{hostname}\"").Node;

        Assert.Equal(listensOn, node.BindHostname);
        Assert.Equal(hostname.Length == 0 ? "box" : hostname, node.Hostname);
    }

    [Theory]
    [InlineData("node1", "::")] // IPv4 as well
    [InlineData("127.0.0.1", "127.0.0.1")]
    public void WhereThereIsOnlyIPv6ItListensThere(string hostname, string listensOn)
    {
        var node = TestDeployment.Read($"mesh.node.hostname = \"{hostname}\"", TestDeployment.Box with { HasOnlyIPv6 = true }, []).Options!.Node;

        Assert.Equal(listensOn, node.BindHostname);
    }

    [Theory]
    [InlineData(true, "fd00::1", "::")]
    [InlineData(true, "10.0.0.1 fd00::1", "::")]
    [InlineData(true, "", "::")] // not in DNS yet
    [InlineData(true, "127.0.1.1", "::")] // from the machine's own hosts file
    [InlineData(true, "10.0.0.1", "0.0.0.0")]
    [InlineData(true, "10.0.0.1 fe80::1", "0.0.0.0")]
    [InlineData(false, "", "0.0.0.0")]
    public void BindHostname_MachineHasIPv4_FollowsTheAddressesOfTheName(bool hasIPv6, string addresses, string listensOn)
    {
        var machine = TestDeployment.Box with
        {
            HasRoutableIPv6 = hasIPv6,
            Resolve = _ => [.. addresses.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(IPAddress.Parse)],
        };

        var node = TestDeployment.Read("mesh.node.hostname = node1", machine, []).Options!.Node;

        Assert.Equal(listensOn, node.BindHostname);
    }

    [Theory]
    [InlineData("n1.", "n1")]
    [InlineData("N1", "n1")]
    [InlineData("n1", "n1.")]
    public void ASeedIsAVoterHoweverItsNameIsWritten(string hostname, string seed)
    {
        var node = TestDeployment.Options($"mesh.node {{ hostname = \"{hostname}\", seeds = [\"n0:4053\", \"{seed}:4053\"] }}").Node;

        Assert.Equal(seed, node.Hostname); // the address that peers dial
        Assert.True(NodeRoles.IsVoter(node));
    }

    [Fact]
    public void ASeedIsNamedOnce() => Assert.Equal(
        ["mesh.node.seeds[1] is N1.:4053; it must be different from mesh.node.seeds[0]."],
        TestDeployment.Faults("""mesh.node.seeds = ["n1:4053", "N1.:4053"]"""));

    [Theory]
    [InlineData("0.0.0.0", "0.0.0.0")]
    [InlineData("LocalHost", "127.0.0.1")]
    [InlineData("[::1]", "::1")]
    public void ABindHostnameWins(string given, string listensOn) =>
        Assert.Equal(listensOn, TestDeployment.Options($"mesh.node.bind-hostname = \"{given}\"").Node.BindHostname);

    [Theory]
    [InlineData("[127.0.0.1]")]
    [InlineData("[::1]:80")]
    [InlineData("[[::1]]")]
    public void AnAddressWithAPortOrOddBracketsIsAFault(string given) => Mentions.All(
        Assert.Single(TestDeployment.Faults($"mesh.node.bind-hostname = \"{given}\"")),
        "mesh.node.bind-hostname",
        "IP address",
        "localhost");
}

public sealed class Answering : IServiceHandler
{
    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(Reply.Empty);
}
