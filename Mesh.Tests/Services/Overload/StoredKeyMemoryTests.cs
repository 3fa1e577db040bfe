using Akka.Actor;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Telemetry;
using Mesh.Tests.Support;

namespace Mesh.Tests.Services;

/// <summary>How many stored keys a node keeps in memory while a backlog wakes them.</summary>
public sealed class StoredKeyMemoryTests : KeyedActorTest
{
    private const long AvailableBytes = 60_000_000;

    [Theory]
    [InlineData(AvailableBytes / 2, null, 2)]
    [InlineData(AvailableBytes / 4, null, KeyMemory.MinCachedKeys + 2)]
    [InlineData(AvailableBytes / 2, 10_000, KeyMemory.MinCachedKeys + 2)]
    public async Task IdleKeys_MemoryIsShortAndTheLimitIsAuto_LeaveUnlessWorkWaits(long heapBytes, int? keyLimit, int expectedKeys)
    {
        var host = await StartAsync(heapBytes, keyLimit);
        await NotifyAsync(host, "waiting");
        await Task.WhenAll(Enumerable.Range(1, KeyMemory.MinCachedKeys).Select(key => NotifyAsync(host, $"{key}")));
        await Eventually.Async(() => host.Active == 0, () => "a key is busy", TimeSpan.FromMinutes(1));

        Clock.Advance(TimeSpan.FromSeconds(1));
        await NotifyAsync(host, "next");

        Assert.Equal(expectedKeys, host.Keys);
        Assert.Contains("waiting", host.Activations.Keys);
    }

    [Fact]
    public async Task FewLargeKeys_OfSeveralServices_LeaveOldestFirst()
    {
        var (quiet, busy) = (await StartAsync(heapBytes: 0, keyLimit: null), await StartAsync(heapBytes: 0, keyLimit: null));
        foreach (var (host, key) in new[] { (quiet, "waiting"), (quiet, "oldest"), (busy, "older"), (busy, "newest") })
        {
            await NotifyAsync(host, key);
            Clock.Advance(TimeSpan.FromSeconds(1));
        }

        new MemoryWatch([quiet, busy], new(AvailableBytes, () => AvailableBytes), ThrottledLog.None).Sweep(Clock.Monotonic());

        await Eventually.Async(() => quiet.Keys + busy.Keys == 2, () => "the keys have not left", TimeSpan.FromMinutes(1));
        Assert.Equal(["waiting", "newest"], quiet.Activations.Keys.Concat(busy.Activations.Keys));
    }

    [Fact]
    public async Task Notification_NoKeyCanWaitForASlot_DoesNotActivateTheKey()
    {
        var host = await StartAsync(heapBytes: 0, keyLimit: null);
        for (var key = 0; key < host.Background.Limit + BackgroundSlots.MaxWaiting; key++)
        {
            host.Background.Acquire(new Key("other"));
        }

        Assert.Equal(KeyCalls.Delayed.ToArray(), await NotifyAsync(host, "a"));
        Assert.Equal(0, host.Keys);

        host.Background.Release();
        Assert.Empty(await NotifyAsync(host, "a"));
        Assert.Equal(1, host.Keys);
    }

    private Task<byte[]> NotifyAsync(KeyedHost host, string key)
    {
        var sink = new PayloadSink();
        host.Accept(new IncomingRequest(0, sink, "s", key, KeyCalls.Mail, Clock.Monotonic() + TimeSpan.FromMinutes(1)));
        return sink.Task;
    }

    private async Task<KeyedHost> StartAsync(long heapBytes, int? keyLimit)
    {
        var host = new KeyedHost(DefinitionOf("s") with { IsDurable = true, KeyLimit = keyLimit }, 1_000, Clock, Running)
        {
            Memory = new(AvailableBytes, () => heapBytes),
            AnswerWithoutActivation = (payload, slots) => KeyCalls.AnswerWithoutActivation(payload, slots, isPaused: false),
        };
        var keys = new Keys();
        Sys.ActorOf(Props.Create(() => new KeyedServiceActor(host, keys)));
        await Eventually.Async(() => host.Owner is not null, () => "the service has not started", TimeSpan.FromMinutes(1));
        return host;
    }

    private sealed class PayloadSink() : TaskCompletionSource<byte[]>(TaskCreationOptions.RunContinuationsAsynchronously), IReplySink
    {
        public void Reply(ulong id, in AttemptReply answer) => TrySetResult(answer.Payload.ToArray());
    }

    private sealed class Keys : IKeyHandlerFactory
    {
        public IKeyHandler Create(Activation activation, ServedKey served, IUntypedActorContext parent) => new Key(activation.Key);
    }

    private sealed class Key(string name) : IKeyHandler, IThreadPoolWorkItem
    {
        public int StoredBytes => 1 << 20;

        public bool HasWaitingWork => name == "waiting";

        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(Reply.Empty);

        public void Execute()
        {
        }
    }
}
