using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Hosting;
using Akka.Serialization;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Coexistence.Tests.Serialization;

/// <summary>A test cluster with a list of allowed messages, and its log.</summary>
internal sealed class SerializingCluster(MeshTestCluster cluster, ConcurrentQueue<string> log) : IAsyncDisposable
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public MeshTestCluster Cluster => cluster;

    public string Log => string.Join('\n', log);

    /// <summary>The actor systems of all members. The test kit's client is the oldest member, so it runs the singletons.</summary>
    public IEnumerable<ActorSystem> AllSystems => Hosts.Select(provider => provider.GetRequiredService<ActorSystem>());

    private ConcurrentQueue<IServiceProvider> Hosts { get; init; } = [];

    public ActorSystem this[int node] => cluster.Nodes[node].Services.GetRequiredService<ActorSystem>();

    public static async Task<SerializingCluster> StartAsync(
        Type[] allowed, int nodes = 1, string hocon = "", Action<AkkaConfigurationBuilder>? akka = null)
    {
        var log = new ConcurrentQueue<string>();
        var hosts = new ConcurrentQueue<IServiceProvider>();
        var options = new MeshTestOptions
        {
            Hocon = hocon,
            Log = log.Enqueue,
            Services = services => services.AddSingleton<IHostedService>(provider =>
            {
                hosts.Enqueue(provider);
                akka?.Invoke(provider.GetRequiredService<AkkaConfigurationBuilder>());
                return new IdleService();
            }),
        };
        var cluster = await MeshTestCluster.StartAsync(nodes, new FakeTimeProvider(), mesh => mesh.AllowMessages(allowed), options);
        var started = new SerializingCluster(cluster, log) { Hosts = hosts };
        started.AllSystems.ToList().ForEach(started.RecordAkkasLog);
        return started;
    }

    /// <summary>Writes a message in one actor system and reads it in another, as Akka.Remote and the journals do.</summary>
    public static object Copy(object message, ActorSystem from, ActorSystem to)
    {
        var serializer = from.Serialization.FindSerializerFor(message);
        var manifest = Akka.Serialization.Serialization.ManifestFor(serializer, message);
        return to.Serialization.Deserialize(from.Serialization.Serialize(message), serializer.Identifier, manifest);
    }

    /// <summary>Returns the reference by which one node reaches an actor of another node.</summary>
    public IActorRef Resolve(int node, IActorRef actor) =>
        ((ExtendedActorSystem)this[node]).Provider.ResolveActorRef(Akka.Serialization.Serialization.SerializedActorPath(actor));

    /// <summary>Adds the lines of Akka.NET's system actors to the log, which the test kit omits.</summary>
    public void RecordAkkasLog(ActorSystem system) =>
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new LogRecorder(log))), typeof(Akka.Event.LogEvent));

    public Task WaitForLogAsync(string text) => Eventually.Async(() => Log.Contains(text, StringComparison.Ordinal), () => Log, Timeout);

    /// <summary>Advances the clocks until a task has ended. System actors use the cluster's clock, and user actors the test's.</summary>
    public async Task<T> PassUntilAsync<T>(Task<T> task)
    {
        while (!task.IsCompleted)
        {
            await cluster.Pass(TimeSpan.FromMilliseconds(250));
            await cluster.AdvanceAsync(TimeSpan.FromMilliseconds(250));
        }

        return await task;
    }

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    private sealed class LogRecorder : ReceiveActor
    {
        public LogRecorder(ConcurrentQueue<string> log) => Receive<Akka.Event.LogEvent>(line => log.Enqueue($"{line}"));
    }

    private sealed class IdleService : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}

/// <summary>An application's own serializer.</summary>
internal sealed class UnlistedSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public const string Name = "Mesh.Coexistence.Tests.Serialization.UnlistedSerializer, Mesh.Coexistence.Tests";

    public const string Hocon = $$"""
        mesh.remoting.serializers = ["{{Name}}"]
        akka.actor.serializers.own = "{{Name}}"
        akka.actor.serialization-bindings."Mesh.Coexistence.Tests.Serialization.Unlisted, Mesh.Coexistence.Tests" = own
        """;

    public override int Identifier => 77;

    public override string Manifest(object o) => "unlisted";

    public override byte[] ToBinary(object obj) => System.Text.Encoding.UTF8.GetBytes(((Unlisted)obj).Text);

    public override object FromBinary(byte[] bytes, string manifest) => new Unlisted(System.Text.Encoding.UTF8.GetString(bytes));
}

/// <summary>Starts an actor that keeps the first message that it receives.</summary>
internal static class Receiver
{
    public static (IActorRef Actor, Task<object> Received) Start(ActorSystem system)
    {
        var received = new TaskCompletionSource<object>(TaskCreationOptions.RunContinuationsAsynchronously);
        return (system.ActorOf(Props.Create(() => new ReceiverActor(received))), received.Task.WaitAsync(SerializingCluster.Timeout));
    }

    private sealed class ReceiverActor : ReceiveActor
    {
        public ReceiverActor(TaskCompletionSource<object> received) => ReceiveAny(message => received.TrySetResult(message));
    }
}

/// <summary>A node that allows the shop's messages, beside an actor system without Mesh.</summary>
public sealed class ShopSystems : IAsyncLifetime
{
    internal SerializingCluster Cluster { get; private set; } = null!;

    public ActorSystem Mesh => Cluster[0];

    public ActorSystem Plain { get; } = ActorSystem.Create("plain", Akka.Persistence.Persistence.DefaultConfig());

    public async Task InitializeAsync()
    {
        Cluster = await SerializingCluster.StartAsync([typeof(IShopMessage)]);
        Akka.Persistence.Persistence.Instance.Apply(Mesh);
    }

    public async Task DisposeAsync()
    {
        await Plain.Terminate();
        await Cluster.DisposeAsync();
    }
}
