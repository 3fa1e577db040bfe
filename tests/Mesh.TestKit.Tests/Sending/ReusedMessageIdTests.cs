using System.Text.Json.Serialization;
using Mesh.TestKit.Tests.Background;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Sending;

/// <summary>Sends that use one <see cref="SendOptions.MessageId"/> for different methods, events or callers.</summary>
public sealed class ReusedMessageIdTests(ITestOutputHelper output) : ClusterTest(output)
{
    private static readonly SendOptions Order = new() { MessageId = "order-17" };

    [MeshService("till")]
    public interface ITill
    {
        ValueTask Pay(int cents);

        ValueTask Refund(int cents);

        /// <summary>Sends a refund from a service's method.</summary>
        ValueTask<Reason> Forward();
    }

    [MeshService("till")]
    public interface IRenamedTill
    {
        [MeshMethod("deposit", "pay")]
        ValueTask Deposit(int cents);
    }

    [Fact]
    public async Task Send_KnownIdWithAnotherMethod_IsRejectedOnEachPath()
    {
        await using var cluster = await StartPaidAsync();
        Action<IOutgoingMessages>[] refunds =
        [
            messages => messages.To<ITill>("a").Send(till => till.Refund(5)),
            messages => messages.To<ITill>("a").SendAfter(TimeSpan.FromHours(1), till => till.Refund(5)),
            messages => messages.To<ITill>("a").CancelMessage("refund"),
            messages => messages.Job<ITill>("a").Enqueue(till => till.Refund(5)),
        ];

        foreach (var refund in refunds)
        {
            var error = await Assert.ThrowsAsync<MeshException>(() => cluster.SendAsync(refund, Order).AsTask());
            Assert.Equal((Outcome.Rejected, Reason.RequestIdReused), (error.Outcome, error.Reason));
        }

        Assert.Equal(Reason.RequestIdReused, await cluster.Get<ITill>("b").Forward());
        await cluster.WaitUntilIdleAsync();
        Assert.Equal(["pay 5"], Work.Started);
    }

    [Fact]
    public async Task Send_KnownIdWithOtherArgumentsOrARenamedMethod_IsADuplicate()
    {
        await using var cluster = await StartPaidAsync();

        await cluster.SendAsync(messages => messages.To<ITill>("a").Send(till => till.Pay(6)), Order);
        await cluster.SendAsync(messages => messages.To<IRenamedTill>("a").Send(till => till.Deposit(7)), Order);
        await cluster.WaitUntilIdleAsync();

        Assert.Equal(["pay 5"], Work.Started);
    }

    [Fact]
    public async Task Send_KnownIdToAnotherKeyOrAsAJob_IsDelivered()
    {
        await using var cluster = await StartPaidAsync();

        await cluster.SendAsync(messages => messages.To<ITill>("b").Send(till => till.Refund(1)), Order);
        await cluster.SendAsync(messages => messages.Enqueue<ITill>(till => till.Refund(2)), Order);
        await cluster.WaitUntilIdleAsync();

        Assert.Equal(["pay 5", "refund 1", "refund 2"], Work.Started.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Send_KnownIdWithAnotherIdentity_IsRejected()
    {
        await using var cluster = await StartAsync(
            mesh => mesh.AddService<ITill, Till>().AddContext<Tenant>().AddContext<Attempt>(options => options.IdentifiesCaller = false));
        var acme = cluster.WithContext(new Tenant("acme"));
        await acme.SendAsync(messages => Pay(messages, 1), Order);
        await acme.WithContext(new Attempt(2)).SendAsync(messages => Pay(messages, 2), Order);

        await AssertReusedAsync(cluster.WithContext(new Tenant("globex")).SendAsync(messages => Pay(messages, 3), Order));
        await AssertReusedAsync(acme.SendAsync(messages => Pay(messages.WithContext(new Tenant("globex")), 4), Order));
        await AssertReusedAsync(cluster.SendAsync(messages => Pay(messages, 5), Order));
        await cluster.WaitUntilIdleAsync();
        Assert.Equal(["pay 1"], Work.Started);

        static void Pay(IOutgoingMessages messages, int cents) => messages.To<ITill>("a").Send(till => till.Pay(cents));
    }

    [Fact]
    public async Task Publish_KnownIdWithAnotherEventType_IsRejected()
    {
        await using var cluster = await StartPaidAsync();
        var duplicates = 0;
        await cluster.SendAsync(messages => messages.Publish<TillEvent>("a", new Paid(1)), Order);
        await cluster.SendAsync(messages => messages.Publish("a", new Paid(2)), Order with { OnDuplicate = (_, _) => duplicates++ });

        await AssertReusedAsync(cluster.SendAsync(messages => messages.Publish<TillEvent>("a", new PaidBack(1)), Order));
        Assert.Equal(1, duplicates);
    }

    private static async Task AssertReusedAsync(ValueTask send) =>
        Assert.Equal(Reason.RequestIdReused, (await Assert.ThrowsAsync<MeshException>(send.AsTask)).Reason);

    private async Task<MeshTestCluster> StartPaidAsync()
    {
        var cluster = await StartAsync(mesh => mesh.AddService<ITill, Till>());
        await cluster.SendAsync(messages => messages.To<ITill>("a").Send(till => till.Pay(5)), Order);
        return cluster;
    }

    public sealed record Tenant(string Name);

    public sealed record Attempt(int Number);

    [JsonDerivedType(typeof(Paid), "paid")]
    [JsonDerivedType(typeof(PaidBack), "paid back")]
    public abstract record TillEvent;

    public sealed record Paid(int Cents) : TillEvent;

    public sealed record PaidBack(int Cents) : TillEvent;

    private sealed class Till(JobWork work, IMesh mesh) : ITill
    {
        public ValueTask Pay(int cents) => Record($"pay {cents}");

        public ValueTask Refund(int cents) => Record($"refund {cents}");

        public async ValueTask<Reason> Forward()
        {
            var send = mesh.SendAsync(messages => messages.To<ITill>("a").Send(till => till.Refund(5)), Order);
            return (await Assert.ThrowsAsync<MeshException>(send.AsTask)).Reason;
        }

        private ValueTask Record(string call)
        {
            work.Started.Enqueue(call);
            return default;
        }
    }
}
