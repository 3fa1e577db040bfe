using System.Collections.Concurrent;
using System.Net;
using Mesh.Storage;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Failures;

// recipe: docs/guides/failures.md
[MeshService("shipping")]
public interface IShipping
{
    Task Ship(CancellationToken cancellationToken = default);
}

public sealed class ShippingService(MeshKey customer, IMessages messages, HttpClient carrier) : IShipping, IFailedMessageHandler
{
    [MessageOptions(MaxAttempts = 3, TimeoutSeconds = 600)]
    public async Task Ship(CancellationToken cancellationToken)
    {
        using var response = await carrier.PostAsync($"parcels/{customer.Value}", null, cancellationToken);
        response.EnsureSuccessStatusCode();
    }

    public async ValueTask<bool> TryHandleAsync(FailedMessage failed, CancellationToken cancellationToken)
    {
        if (failed.Cause != FailedMessageCause.Failed)
        {
            return false;   // after a timeout or a crash, let an operator decide
        }

        // An attempt that threw may have reached the carrier, so make sure that the parcel does not ship.
        using var response = await carrier.PostAsync($"parcels/{customer.Value}/cancel", null, cancellationToken);
        if (!response.IsSuccessStatusCode)
        {
            return false;   // discards the changes, and parks the message
        }

        messages.To<IAccount>(customer.Value).Send(account => account.Deposit(499));   // refunds the postage
        return true;
    }
}
// end recipe

[MeshService("refund-account")]
public interface IAccount
{
    ValueTask Deposit(int cents);
}

public sealed class FailureHandlerTests(ITestOutputHelper output) : FailingWorkTest(output)
{
    [Theory]
    [InlineData("job")]
    [InlineData("reminder")]
    public async Task Cause_FirstAttemptTimesOutAndTheLastThrows_IsTimedOut(string kind)
    {
        await StartCourierAsync();
        Tour.Drive = token => Tour.Attempts.Count == 1 ? new TaskCompletionSource().Task.WaitAsync(token) : throw new IOException("409");
        await BeginAsync(kind);
        await WaitUntilAsync(() => !Tour.Attempts.IsEmpty);

        Clock.Advance(TimeSpan.FromSeconds(600));
        await PassHoursAsync(1);

        var failed = Assert.Single(Tour.Failures).Message;
        Assert.Equal((FailedMessageCause.TimedOut, "IOException: 409"), (failed.Cause, failed.Error));
    }

    [Fact]
    public async Task Cause_AnAttemptCrashesAndTheOthersThrow_IsCrashed()
    {
        await StartCourierAsync();
        Tour.Drive = _ => throw (Tour.Attempts.Count == 1 ? MeshException.RetryLater(Day, "Busy.") : new IOException("409"));
        await BeginAsync("message");
        await Cluster.WaitUntilIdleAsync();
        var message = Cluster.Database.Tables.AllMail.Single().Message;

        await Cluster.Database.UpdateAsync(new("courier", "a"), message.Name, new(WorkState.Retrying, Failures: 0, Crashes: 1, Clock.GetUtcNow()));
        await PassHoursAsync(3);

        Assert.Equal(FailedMessageCause.Crashed, Assert.Single(Tour.Failures).Message.Cause);
        Assert.Equal("IOException: 409", Assert.Single(await ListAsync("courier", BackgroundState.Failed)).Error!.Summary);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Handler_DelayedJobOrReminderHasFailed_SeesItsDueTime(bool isReminder)
    {
        await StartCourierAsync();
        var delay = TimeSpan.FromHours(1);
        var due = Clock.GetUtcNow() + delay;

        await (isReminder
            ? Receiver.Plan(delay)
            : Cluster.SendAsync(messages => messages.EnqueueAfter<ICourier>(delay, courier => courier.Drive(CancellationToken.None))).AsTask());
        await PassHoursAsync(3);

        Assert.Equal([due, due], Tour.Attempts);
        Assert.Equal(due, Assert.Single(Tour.Failures).DueTime);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task Recipe_EveryAttemptThrows_RefundsOnlyIfTheParcelHasNotShipped(bool hasShipped, int refunds)
    {
        var deposits = new ConcurrentQueue<int>();
        using var handler = new FakeCarrier(hasShipped);
        using var carrier = new HttpClient(handler) { BaseAddress = new("http://localhost/") };
        Configure += mesh => mesh.AddService<IShipping, ShippingService>().AddService<IAccount, Account>();
        AddServices += services => services.AddSingleton(carrier).AddSingleton(deposits);
        await StartCourierAsync();

        await Cluster.SendAsync(messages => messages.To<IShipping>("anna").Send(shipping => shipping.Ship(CancellationToken.None)));
        await PassHoursAsync(3);

        Assert.Equal((refunds, 1 - refunds), (deposits.Count, (await ListAsync("shipping", BackgroundState.Failed)).Count));
    }

    internal sealed class Account(ConcurrentQueue<int> deposits) : IAccount
    {
        public ValueTask Deposit(int cents)
        {
            deposits.Enqueue(cents);
            return default;
        }
    }

    /// <summary>Loses each response to a shipment, and cancels only a parcel that has not shipped.</summary>
    private sealed class FakeCarrier(bool hasShipped) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.Segments[^1] == "cancel"
                ? Task.FromResult(new HttpResponseMessage(hasShipped ? HttpStatusCode.Conflict : HttpStatusCode.OK))
                : throw new HttpRequestException("The response ended prematurely.");
    }
}
