using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Versioning;

public sealed class RenamedArgumentTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly ObservedCluster _test = new(output);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _test.StopAsync();

    [Fact]
    public async Task Reminder_MembersRenamed_WaitsForAVersionThatKnowsThem()
    {
        await _test.StartAsync(mesh => mesh.AddService<IInvoice, Invoice>());
        await _test.Cluster.Get<IInvoice>("a").Remind();

        await _test.RedeployAsync(mesh => mesh.AddService<IRenamedMembers, RenamedMembers>());
        await _test.AdvanceUntilAsync(() => _test.Alarms.Any() || !_test.Calls.Received.IsEmpty, Minute);

        Assert.Empty(_test.Calls.Received);
        Mentions.Any(_test.Log, "Missing", "payment.customer", "payment.cents", "voucher", "Unknown", "payment.payer", "coupon");
        Assert.Equal(("calls-incompatible", "invoice"), _test.Alarms.Select(alarm => (alarm.Kind, alarm.Subject)).First());

        await _test.RedeployAsync(mesh => mesh.AddService<IInvoice, Invoice>());
        await _test.AdvanceUntilAsync(() => !_test.Calls.Received.IsEmpty, Minute);

        Assert.Equal(["anna 500 SPRING"], _test.Calls.Received);
    }

    [Fact]
    public async Task Reminder_MemberRemovedAndOneOfAnotherKindAdded_Runs()
    {
        await _test.StartAsync(mesh => mesh.AddService<IInvoice, Invoice>());
        await _test.Cluster.Get<IInvoice>("a").Remind();

        await _test.RedeployAsync(mesh => mesh.AddService<IExtended, Extended>());
        await _test.AdvanceUntilAsync(() => !_test.Calls.Received.IsEmpty, Minute);

        Assert.Equal(["500 True none"], _test.Calls.Received);
        Mentions.Any(_test.Log, "Warning", "payment.isUrgent", "payment.payer");
    }

    [Fact]
    public async Task Reminder_MethodRenamed_NamesTheAttributeAndRaisesAnAlarm()
    {
        await _test.StartAsync(mesh => mesh.AddService<IInvoice, Invoice>());
        await _test.Cluster.Get<IInvoice>("a").Remind();

        await _test.RedeployAsync(mesh => mesh.AddService<IRenamedMethod, RenamedMethod>());
        await _test.AdvanceUntilAsync(() => _test.Alarms.Any(alarm => alarm.Kind == "calls-incompatible"), Minute);

        Mentions.Any(_test.Log, "charge", "MeshMethod");
    }

    [Fact]
    public async Task Message_MembersRenamed_WaitsAndIsNotParked()
    {
        await _test.StartAsync(mesh => mesh.AddService<IRenamedMembers, RenamedMembers>().AddService<ISender, Sender>());

        await _test.Cluster.Get<ISender>("a").Send();
        await _test.AdvanceUntilAsync(() => !_test.Calls.Received.IsEmpty || _test.Alarms.Any(), Minute);

        // A failure that counts toward parking is retried after one second.
        Assert.Empty(_test.Calls.Received);
        Mentions.Any(_test.Log, "00:01:00", "Missing", "payment.customer", "Unknown", "payment.payer");

        await _test.RedeployAsync(mesh => mesh.AddService<IInvoice, Invoice>());
        await _test.AdvanceUntilAsync(() => !_test.Calls.Received.IsEmpty, Minute);

        Assert.Equal(["anna 500 SPRING"], _test.Calls.Received);
    }

    [Theory]
    [InlineData("")]
    [InlineData("mesh.state.store = memory")]
    public async Task Event_MembersRenamed_IsNotDeliveredWithEmptyMembers(string hocon)
    {
        await _test.StartAsync(mesh => mesh.AddService<IPublisher, Publisher>().AddService<ISubscriber, Subscriber>(), hocon: hocon);

        await _test.Cluster.Get<IPublisher>("a").Publish();
        await _test.AdvanceUntilAsync(
            () => !_test.Calls.Received.IsEmpty || _test.HasLogged("Missing", "paid.cents", "Unknown", "paid.amount", "MeshTopic"),
            step: TimeSpan.Zero);

        Assert.Empty(_test.Calls.Received);
    }

    [Fact]
    public async Task Listen_MemberRenamed_Throws()
    {
        await _test.StartAsync(mesh => mesh.AddService<IPublisher, Publisher>());
        await using var events = _test.Cluster.Listen<RenamedPaid>("a").GetAsyncEnumerator();
        var next = events.MoveNextAsync().AsTask();
        await _test.Cluster.Settle();

        await _test.Cluster.Get<IPublisher>("a").Publish();

        var error = await Assert.ThrowsAsync<MeshException>(() => next.WaitAsync(Minute));
        Assert.Equal("unreadable-event", error.Code);
        Mentions.All(error.Message, "'amount'", "'cents'");
    }

    public sealed record Payment(string Payer, long Amount);

    public sealed record RenamedPayment(string Customer, long Cents);

    public sealed record ExtendedPayment(long Amount, bool IsUrgent = true);

    [MeshTopic("paid")]
    public sealed record Paid(long Amount);

    [MeshTopic("paid")]
    public sealed record RenamedPaid
    {
        public long? Cents { get; init; }
    }

    [MeshService("invoice")]
    public interface IInvoice
    {
        ValueTask Remind();

        ValueTask Charge(Payment payment, string? coupon);
    }

    [MeshService("invoice")]
    public interface IRenamedMembers
    {
        ValueTask Charge(RenamedPayment payment, string? voucher);
    }

    [MeshService("invoice")]
    public interface IExtended
    {
        ValueTask Charge(ExtendedPayment payment, string? coupon, string note = "none");
    }

    [MeshService("invoice")]
    public interface IRenamedMethod
    {
        ValueTask Collect(Payment payment, string? coupon);
    }

    [MeshService("sender")]
    public interface ISender
    {
        ValueTask Send();
    }

    [MeshService("publisher")]
    public interface IPublisher
    {
        ValueTask Publish();
    }

    [MeshService("subscriber")]
    public interface ISubscriber
    {
        [On<RenamedPaid>]
        ValueTask Take(RenamedPaid paid);
    }

    internal sealed class Invoice(IReminders<IInvoice> reminders, Calls calls) : IInvoice
    {
        public ValueTask Remind()
        {
            reminders.Set("due", Minute, invoice => invoice.Charge(new("anna", 500), "SPRING"));
            return default;
        }

        public ValueTask Charge(Payment payment, string? coupon) => calls.Record($"{payment.Payer} {payment.Amount} {coupon}");
    }

    internal sealed class RenamedMembers(IReminders<IRenamedMembers> reminders, Calls calls) : IRenamedMembers
    {
        public ValueTask Charge(RenamedPayment payment, string? voucher) => calls.Record($"{payment} {voucher} {reminders.All.Count}");
    }

    internal sealed class Extended(IReminders<IExtended> reminders, Calls calls) : IExtended
    {
        public ValueTask Charge(ExtendedPayment payment, string? coupon, string note)
        {
            reminders.Cancel("due");
            return calls.Record($"{payment.Amount} {payment.IsUrgent} {note}");
        }
    }

    internal sealed class RenamedMethod(IReminders<IRenamedMethod> reminders, Calls calls) : IRenamedMethod
    {
        public ValueTask Collect(Payment payment, string? coupon) => calls.Record($"{payment} {reminders.All.Count}");
    }

    internal sealed class Sender(IMessages messages) : ISender
    {
        public ValueTask Send()
        {
            messages.To<IInvoice>("a").Send(invoice => invoice.Charge(new("anna", 500), "SPRING"));
            return default;
        }
    }

    internal sealed class Publisher(IEvents events) : IPublisher
    {
        public ValueTask Publish()
        {
            events.Publish(new Paid(500));
            return default;
        }
    }

    internal sealed class Subscriber(Calls calls) : ISubscriber
    {
        public ValueTask Take(RenamedPaid paid) => calls.Record($"{paid}");
    }
}
