using System.Collections.Concurrent;
using System.Text;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;
using Microsoft.AspNetCore.Authorization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests.Sending;

/// <summary>The first node of each cluster sends, and has none of the checks of the worker.</summary>
public sealed class DeliveryCheckTests
{
    private const string UncancelableKey = "public-uncancelable";

    private readonly FakeTimeProvider _clock = new();
    private readonly ConcurrentQueue<string> _received = new();
    private readonly ConcurrentQueue<MeshSend> _checked = new();
    private Exception? _filterFailure;

    [MeshService("vault")]
    public interface IVault
    {
        [MeshMethod("knock", "tap")]
        ValueTask Knock();

        ValueTask Open();

        [On<Rung>]
        ValueTask OnRung(Rung rung);
    }

    [MeshService("vault")]
    public interface IEarlierVault
    {
        ValueTask Tap();
    }

    [MeshService("bell")]
    public interface IBell
    {
        ValueTask Ring();
    }

    [Fact]
    public async Task Send_FromANodeWithoutTheChecks_IsCheckedOnDelivery()
    {
        await using var cluster = await StartAsync();

        await cluster.SendAsync(messages =>
        {
            messages.To<IVault>("public").Send(vault => vault.Open());
            messages.To<IVault>("public").Send(vault => vault.Knock());
            messages.To<IEarlierVault>("private").Send(vault => vault.Tap());
        });
        await cluster.Settle();

        Assert.Equal(["knock public"], _received);
        Assert.Equal([true, true], cluster.Database.Tables.AllMail.Select(stored => stored.Message.State == WorkState.Failed));
        var send = Assert.Single(_checked, send => send.Key == "private");
        Assert.Equal(
            (MeshSendKind.Message, "vault", "knock", "", ""), (send.Kind, send.Service, send.Method, send.SenderService, send.SenderKey));
    }

    [Fact]
    public async Task Enqueue_RefusedJobWaitsForARefusedCancellation_DoesNotTakeTheId()
    {
        await using var cluster = await StartAsync();

        await cluster.SendAsync(messages =>
        {
            var job = messages.Job<IVault>(UncancelableKey);
            job.Enqueue(vault => vault.Open());
            job.Enqueue(vault => vault.Knock());
            for (var sent = 0; sent < MailboxBatch.FirstLimit; sent++) // the cancellation must be in a later batch
            {
                messages.To<IVault>(UncancelableKey).Send(vault => vault.Knock());
            }

            job.Cancel();
        });
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Equal(MeshJobState.Succeeded, (await cluster.Background.FindJobAsync("vault", UncancelableKey))?.State);
    }

    [Fact]
    public async Task CancelJobAsync_JobHasEndedBesideARefusedJob_KeepsItsRecord()
    {
        await using var cluster = await StartAsync();
        await cluster.SendAsync(messages =>
        {
            messages.Job<IVault>("public").Enqueue(vault => vault.Open());
            messages.Job<IVault>("public").Enqueue(vault => vault.Knock());
        });
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.False(await cluster.Background.CancelJobAsync("vault", "public"));
        Assert.Equal(MeshJobState.Succeeded, (await cluster.Background.FindJobAsync("vault", "public"))?.State);
    }

    [Theory]
    [InlineData(0, "vault")]
    [InlineData(1, TopicKey.Service)]
    public async Task Publish_FromANodeWithoutTheChecks_IsCheckedOnceByTheFirstNodeWithThem(int topicOwner, string parkedFor)
    {
        await using var cluster = await StartAsync();
        var (allowed, refused) = (FindKey("public"), FindKey("private"));

        await cluster.SendAsync(messages =>
        {
            messages.Publish(allowed, new Rung());
            messages.Publish(refused, new Rung());
        });
        await cluster.Settle();

        Assert.Equal([$"event {allowed}"], _received);
        Assert.Equal(
            [$"Publish rung {refused}", $"Publish rung {allowed}"],
            _checked.Select(send => $"{send.Kind} {send.Service} {send.Key}").Order());
        Assert.Equal(parkedFor, Assert.Single(cluster.Database.Tables.AllMail, stored => stored.Message.State == WorkState.Failed).Key.Service);

        string FindKey(string prefix) => Enumerable.Range(0, 1_000).Select(number => $"{prefix}{number}")
            .First(key => cluster.OwnerOf(TopicKey.Service, $"rung/{key}") == cluster.Nodes[topicOwner]);
    }

    [Fact]
    public async Task Send_FromANodeWithTheFilter_IsNotFilteredAgain()
    {
        await using var cluster = await StartAsync();

        await cluster.Nodes[1].Services.GetRequiredService<IMesh>().SendAsync(messages =>
        {
            messages.To<IVault>("public").Send(vault => vault.Knock());
            messages.Publish("public", new Rung());
        });
        await cluster.Settle();

        Assert.Equal((2, 2), (_received.Count, _checked.Count));
    }

    [Fact]
    public async Task Delivery_FilterFailsWithoutRefusing_IsRetried()
    {
        await using var cluster = await StartAsync();
        _filterFailure = new IOException("The list of tenants is not loaded yet.");

        await cluster.SendAsync(messages => messages.To<IVault>("public").Send(vault => vault.Knock()));
        await cluster.Settle();
        Assert.Empty(_received);
        _filterFailure = null;
        _clock.Advance(TimeSpan.FromMinutes(1));
        await cluster.Settle();

        Assert.Equal(["knock public"], _received);
    }

    [Fact]
    public async Task Delivery_MessageOfAnEarlierRelease_IsNotChecked()
    {
        await using var cluster = await StartAsync();
        var store = await cluster.Nodes[0].Services.GetRequiredService<SenderStore>().GetAsync(CancellationToken.None);
        var message = new OutgoingMessage(new("vault", "private"), "open", [.. "{}"u8]);

        await store.SendAsync([new(Guid.NewGuid(), TimeSpan.FromHours(1), [message])], default);
        await cluster.WaitUntilIdleAsync(); // nothing has notified the receiver

        Assert.Equal(["open private"], _received);
    }

    [Fact]
    public void Write_WithChecks_KeepsTheStoredFormat()
    {
        IMeshSendFilter[] filters = [new PublicKeysFilter(this)];
        var call = new StoredCall("open", [.. """{"a":1}"""u8]) { Checks = PassedChecks.None.WithFilters(filters).WithAuthorization() };

        var (method, body) = ReminderCodec.Write(call);

        Assert.Equal("""v2:open {"$mesh":{"checks":["c0d61b49e7d4958d","authorize"]},"a":1}""", $"{method} {Encoding.UTF8.GetString(body)}");
        var checks = ReminderCodec.Read(method, body)!.Value.Checks!;
        Assert.Equal((true, 0), (checks.HasAuthorization, checks.FindMissing(filters).Length));
        Assert.Null(ReminderCodec.Read(method, [.. """{"$mesh":{"checks":true}}"""u8]));
    }

    private async Task<MeshTestCluster> StartAsync()
    {
        var isWorker = false;
        var cluster = await MeshTestCluster.StartAsync(
            1,
            _clock,
            mesh => _ = isWorker
                ? mesh.AddService<IVault, VaultService>().AddFilter<PublicKeysFilter>()
                : mesh.AddService<IBell, BellService>(),
            new() { Services = services => services.AddSingleton(this) });
        isWorker = true;
        await cluster.StartNode();
        return cluster;
    }

    [MeshTopic("rung")]
    public sealed record Rung;

    /// <summary>Publishes events, so that its node also owns topic keys.</summary>
    private sealed class BellService(IEvents events) : IBell
    {
        public ValueTask Ring()
        {
            events.Publish(new Rung());
            return default;
        }
    }

    private sealed class VaultService(DeliveryCheckTests test, MeshKey key) : IVault
    {
        public ValueTask Knock() => Receive("knock");

        [Authorize(Roles = "admin")]
        public ValueTask Open() => Receive("open");

        public ValueTask OnRung(Rung rung) => Receive("event");

        private ValueTask Receive(string what)
        {
            test._received.Enqueue($"{what} {key.Value}");
            return default;
        }
    }

    private sealed class PublicKeysFilter(DeliveryCheckTests test) : IMeshSendFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);

        public void OnSend(MeshSend send)
        {
            test._checked.Enqueue(send);
            if (test._filterFailure is { } failure)
            {
                throw failure;
            }

            if (!send.Key.StartsWith("public", StringComparison.Ordinal) || send is { Key: UncancelableKey, Method: StoredCall.CancelMethod })
            {
                throw MeshException.Refused("private", "The key is private.");
            }
        }
    }
}
