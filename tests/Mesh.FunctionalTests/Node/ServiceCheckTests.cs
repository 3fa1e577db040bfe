using Akka.Actor;
using Akka.Cluster;
using Akka.Hosting;
using Mesh.Node.Cli;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Node;

/// <summary>
/// What the ready-made node reports about services that it can't create: with <c>--check-config</c>, and when it starts.
/// </summary>
public sealed class ServiceCheckTests : IDisposable
{
    private readonly StringWriter _out = new();
    private readonly StringWriter _error = new();

    public void Dispose()
    {
        _out.Dispose();
        _error.Dispose();
    }

    [Fact]
    public async Task TheCheckMakesEachServiceOnceAndDisposesOfIt()
    {
        Clustered.Made = 0;
        Clustered.Disposed = 0;
        Assert.Equal(ExitCode.Stopped, await RunAsync([typeof(Clustered)], "--check-config"));

        Assert.Equal((1, 1), (Clustered.Made, Clustered.Disposed));
        Assert.StartsWith("The configuration is valid.", _out.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task TheCheckSaysOfEachWhatIsMissing()
    {
        Assert.Equal(ExitCode.BadConfiguration, await RunAsync([typeof(Lacking), typeof(LackingActor)], "--check-config"));

        Mentions.Each(
            _error.ToString().TrimEnd().Split('\n'),
            ["Cannot create service s0", $"{typeof(Lacking)}", $"{typeof(IStore)}", "not provide"],
            ["Cannot create service s1", $"{typeof(LackingActor)}", $"{typeof(IStore)}", "not provide"],
            ["2 errors"]);
        Assert.Empty(_out.ToString());
    }

    [Fact]
    public async Task TheStartEndsWithTheSameWords()
    {
        Assert.Equal(ExitCode.BadConfiguration, await RunAsync([typeof(Lacking)]));

        Mentions.Each(
            _error.ToString().TrimEnd().Split('\n'),
            ["lone could not start", "Cannot create service s0", $"{typeof(Lacking)}", $"{typeof(IStore)}", "not provide"]);
    }

    private async Task<int> RunAsync(Type[] services, params string[] arguments)
    {
        var lines = services.Select((service, i) => $"mesh.services.s{i}.type = \"{service.FullName}, {service.Assembly.GetName().Name}\"");
        using var file = new TemporaryFile(string.Join('\n', [Ports.Deployment(out _), .. lines]));
        return await Task.Run(() => NodeCommand.RunAsync(
            [.. arguments, "--config", file.Path], new CommandEnvironment(_out, _error, TestDeployment.Variables()))).WaitAsync(Patience);
    }

    internal interface IStore;

    internal abstract class Answering : IServiceHandler
    {
        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(Reply.Empty);
    }

    /// <summary>Uses the cluster extension in its constructor, as subscribers do.</summary>
    internal sealed class Clustered : Answering, IDisposable
    {
        public Clustered(MeshClient client, IMeshState state, ActorSystem system, IRequiredActor<MeshRouter> router)
        {
            Assert.NotNull(client);
            Assert.NotNull(router.ActorRef);
            Assert.Equal("lone", state.NodeName);
            Assert.Empty(Cluster.Get(system).State.Members);
            Made++;
        }

        public static int Made { get; set; }

        public static int Disposed { get; set; }

        public void Dispose() => Disposed++;
    }

    internal sealed class Lacking : Answering
    {
        public Lacking(IStore store) => throw new InvalidOperationException($"{store}");
    }

    internal sealed class LackingActor : KeyedActor
    {
        public LackingActor(IStore store) => throw new InvalidOperationException($"{store}");

        protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(Reply.Empty);
    }
}
