using System.Collections.Concurrent;
using Mesh.Configuration;
using Mesh.Storage;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests.Sending;

public sealed class StatelessReceiverTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly string[] Keys = [.. Enumerable.Range(0, 12).Select(number => $"key{number}")];

    private readonly FakeTimeProvider _clock = new();
    private readonly ConcurrentQueue<(string Key, int Number)> _received = new();
    private readonly ConcurrentQueue<string> _log = new();
    private Func<int, Task> _handle = _ => Task.CompletedTask;

    public interface INotification;

    [MeshService("mailer")]
    public interface IMailer
    {
        ValueTask Mail(int number);
    }

    [MeshService("forwarder")]
    public interface IForwarder
    {
        [On<Shipped>]
        ValueTask Forward(Shipped shipped);
    }

    [Fact]
    public async Task Messages_NodesJoinStopAndCrash_RunOnceAndInOrderForEachKey()
    {
        await using var cluster = await StartAsync(2, mailer => mailer.Policy = "bounded-load");
        Func<Task>[] changes =
        [
            () => cluster.StartNode(), () => cluster.StopNode(cluster.Nodes[^1].Name), () => cluster.StartNode(),
            () => cluster.KillNode(cluster.Nodes[^1].Name),
        ];

        foreach (var (round, change) in changes.Index())
        {
            await change();
            await SendAsync(cluster, Keys, 2 * round, (2 * round) + 1);
            await cluster.Settle();
        }

        Assert.All(Keys, key => Assert.Equal(Enumerable.Range(0, 8), GetReceived(key)));
        Assert.Empty(cluster.Database.Tables.AllMail);
    }

    [Fact]
    public async Task Messages_OwnerIsSilentButStillAMember_RunOnAStandIn()
    {
        await using var cluster = await StartAsync(3, _ => { });
        var owner = cluster.OwnerOf<IMailer>("a");
        var sender = cluster.Nodes.First(node => node != owner);
        await cluster.Cut(owner.Name);

        await sender.Services.GetRequiredService<IMesh>().SendAsync(messages => Write(messages, ["a"], [1, 2]));

        // The stand-in asks the voters some time after the send has returned, and that needs the cluster's clock.
        await Eventually.Async(
            async () =>
            {
                await cluster.Pass(TimeSpan.FromMilliseconds(20));
                return _received.Count == 2;
            },
            () => $"{_received.Count} have begun",
            Patience);
        Assert.Equal([1, 2], GetReceived("a"));
        Assert.Contains(sender.State.View.Members, member => member.Name == owner.Name);
    }

    [Fact]
    public async Task Calls_WhileAMessageOfTheKeyRuns_RunConcurrently()
    {
        var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _handle = _ => gate.Task;
        await using var cluster = await StartAsync(1, _ => { });

        await SendAsync(cluster, ["a"], 1, 2);
        var calls = Task.WhenAll(cluster.Get<IMailer>("a").Mail(3).AsTask(), cluster.Get<IMailer>("a").Mail(4).AsTask());
        await Eventually.Async(() => Task.FromResult(_received.Count == 3), () => $"{_received.Count} have begun", Patience);

        Assert.Equal([1, 3, 4], GetReceived("a").Order());
        gate.SetResult();
        await calls;
        await cluster.Settle();
        Assert.Equal(2, GetReceived("a").Last());
    }

    [Fact]
    public async Task Message_Fails_FollowsTheSettingsOfTheService()
    {
        _handle = number => number == 1 ? throw new IOException("The mail server is down.") : Task.CompletedTask;
        await using var cluster = await StartAsync(1, mailer => (mailer.MessageOrder, mailer.MessageAttempts) = (MessageOrder.Strict, 2));

        await SendAsync(cluster, ["a"], 1, 2);
        await cluster.Settle();
        _clock.Advance(TimeSpan.FromMinutes(1));
        await cluster.Settle();

        Assert.Equal([1, 1], GetReceived("a"));
        Assert.Single(cluster.Database.Tables.AllMail, stored => stored.Message.State == WorkState.Failed);
        Assert.DoesNotContain(_log, line => line.Contains("no effect", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(null, 2)]
    [InlineData("m1", 1)]
    public async Task SendAsync_InAServiceThatARetriedMessageCalls_RepeatsUnlessItHasAnId(string? messageId, int received)
    {
        await using var cluster = await StartAsync(1, _ => { });
        var mesh = cluster.Nodes[0].Services.GetRequiredService<IMesh>();
        _handle = async number =>
        {
            if (number == 1)
            {
                await mesh.Get<IMailer>("helper").Mail(2);
                Assert.Equal(2, GetReceived("a").Count()); // fails the first attempt
            }
            else if (number == 2)
            {
                await mesh.SendAsync(messages => Write(messages, ["b"], [3]), new() { MessageId = messageId });
            }
        };

        await SendAndRetryAsync(cluster);

        Assert.Equal(received, GetReceived("b").Count());
    }

    [Fact]
    public async Task Publish_ThroughABaseType_ReachesTheTopicOfTheValuesOwnType()
    {
        await using var cluster = await StartAsync(1, _ => { }, mesh => mesh.AddService<IForwarder, Forwarder>());

        await cluster.SendAsync(messages =>
        {
            messages.Publish<object>("a", new Shipped(1));
            messages.Publish<INotification>("a", new Shipped(2));
            messages.Publish<DomainEvent>("a", new Shipped(3));
            messages.Publish<OrderEvent>("a", new Shipped(4));
            Assert.Throws<ArgumentException>(() => messages.Publish<object>("a", "text"));
        });
        await cluster.Settle();

        Assert.Equal([1, 2, 3, 4], GetReceived("a"));
    }

    [Fact]
    public async Task Send_IdIsKnownToOneReceiver_ReportsThatReceiver()
    {
        await using var cluster = await StartAsync(1, _ => { });
        var duplicates = new List<string>();
        var options = new SendOptions { MessageId = "m1", OnDuplicate = (service, key) => duplicates.Add($"{service}/{key}") };

        await cluster.SendAsync(messages => Write(messages, ["a"], [1]), options);
        await cluster.SendAsync(messages => Write(messages, ["a", "b"], [2]), options);

        Assert.Equal(["mailer/a"], duplicates);
    }

    private static ValueTask SendAsync(MeshTestCluster cluster, string[] keys, params int[] numbers) =>
        cluster.SendAsync(messages => Write(messages, keys, numbers));

    private static void Write(IOutgoingMessages messages, string[] keys, int[] numbers)
    {
        foreach (var (key, number) in keys.SelectMany(key => numbers.Select(number => (key, number))))
        {
            messages.To<IMailer>(key).Send(mailer => mailer.Mail(number));
        }
    }

    private async Task SendAndRetryAsync(MeshTestCluster cluster)
    {
        await SendAsync(cluster, ["a"], 1);
        await cluster.Settle();
        _clock.Advance(TimeSpan.FromMinutes(1));
        await cluster.Settle();
    }

    private IEnumerable<int> GetReceived(string key) => _received.Where(one => one.Key == key).Select(one => one.Number);

    private Task<MeshTestCluster> StartAsync(int nodes, Action<ServiceSettings> settings, Action<MeshBuilder>? configure = null) =>
        MeshTestCluster.StartAsync(
            nodes,
            _clock,
            mesh =>
            {
                mesh.AddService<IMailer, Mailer>(settings);
                configure?.Invoke(mesh);
            },
            new() { Services = services => services.AddSingleton(this), Log = _log.Enqueue });

    public abstract record DomainEvent : INotification;

    public record OrderEvent : DomainEvent;

    public sealed record Shipped(int Number) : OrderEvent;

    private sealed class Mailer(StatelessReceiverTests test, MeshKey key) : IMailer
    {
        public async ValueTask Mail(int number)
        {
            test._received.Enqueue((key.Value, number));
            await test._handle(number);
        }
    }

    private sealed class Forwarder(IMesh mesh, MeshKey key) : IForwarder
    {
        public ValueTask Forward(Shipped shipped) => mesh.SendAsync(messages => Write(messages, [key.Value], [shipped.Number]));
    }
}
