using System.Globalization;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

#pragma warning disable CA1725 // the manual names the input of a workflow after its meaning

namespace Mesh.Workflows.Tests.Recipes;

// recipe: docs/guides/workflows.md
[MeshService("order")]
public interface IOrder : IWorkflow<Order, Parcel>   // adds StartAsync, GetStatusAsync, CancelAsync and more
{
    ValueTask Pay(Payment payment);                  // a method without a result is a signal
}

public sealed record Order(string Sku, int Count);

public sealed record Payment(int Cents);

public sealed record Parcel(string TrackingNumber);

public sealed class OrderWorkflow : IWorkflowDefinition<Order, Parcel>
{
    public async Task<Parcel> RunAsync(IWorkflowContext context, Order order, CancellationToken cancellationToken)
    {
        var stock = context.To<IStock>(order.Sku);
        await stock.CallAsync("reserve", item => item.Reserve(order.Count));
        try
        {
            _ = await context.ReceiveAsync<Payment>("payment", TimeSpan.FromDays(3), cancellationToken)
                ?? throw MeshException.Refused("unpaid", "No payment arrived within three days.");

            return await context.StepAsync(
                "ship",
                step => step.Services.GetRequiredService<ICarrier>().ShipAsync(order, idempotencyKey: step.Id, step.CancellationToken),
                cancellationToken);
        }
        catch (Exception exception) when (exception is MeshException or OperationCanceledException)
        {
            await stock.CallAsync("release", item => item.Release(order.Count));
            throw;
        }
    }
}

// Another system, which the workflow calls in a step.
public interface ICarrier
{
    Task<Parcel> ShipAsync(Order order, string idempotencyKey, CancellationToken cancellationToken);
}

// An ordinary Mesh service with state.
[MeshService("stock")]
public interface IStock
{
    ValueTask Reserve(int count);

    ValueTask Release(int count);

    [ReadOnly]
    ValueTask<int> Reserved();
}

public sealed record Stock
{
    public int Reserved { get; init; }
}

public sealed class StockService(IState<Stock> state) : IStock
{
    public ValueTask Reserve(int count) => Add(count);

    public ValueTask Release(int count) => Add(-count);

    public ValueTask<int> Reserved() => new(state.Value.Reserved);

    private ValueTask Add(int count)
    {
        state.Value = state.Value with { Reserved = state.Value.Reserved + count };
        return default;
    }
}
// end recipe

[MeshService("restock")]
public interface IRestock
{
    ValueTask Enable();

    [MeshInternal]
    ValueTask Order();
}

public sealed class RestockService(
    MeshKey sku, IReminders<IRestock> reminders, IMessages messages, IMeshOperation operation, TimeProvider clock) : IRestock
{
    public ValueTask Enable()
    {
        reminders.Cron("daily", "0 0 * * *", "Europe/London", restock => restock.Order());
        return default;
    }

    public ValueTask Order()
    {
        var due = operation.DueTime ?? clock.GetUtcNow(); // null if an operator retries a parked reminder
        var key = string.Create(CultureInfo.InvariantCulture, $"{sku}/{due.UtcDateTime:s}");
        messages.To<IOrder>(key).Send(order => order.StartAsync(new Order(sku.Value, 100)));
        return default;
    }
}

// recipe: docs/guides/workflow-steps.md
[MeshService("import")]
public interface IImport : IWorkflow<Catalog>;

public sealed record Catalog(string Tenant, int Pages);

public interface ISupplier
{
    Task ImportPageAsync(string tenant, int page, CancellationToken cancellationToken);
}

public sealed class ImportWorkflow : IWorkflowDefinition<Catalog>
{
    public async Task RunAsync(IWorkflowContext context, Catalog catalog, CancellationToken cancellationToken)
    {
        var options = new StepOptions
        {
            Timeout = TimeSpan.FromHours(6),
            CheckpointTimeout = TimeSpan.FromMinutes(2),
            Limit = "supplier",
            Partition = catalog.Tenant,
        };
        await context.StepAsync("import", async step =>
        {
            var supplier = step.Services.GetRequiredService<ISupplier>();
            for (var page = step.GetCheckpoint<int>(); page < catalog.Pages; page++)
            {
                await supplier.ImportPageAsync(catalog.Tenant, page, step.CancellationToken);
                await step.CheckpointAsync(page + 1);
            }
        }, options, cancellationToken);
    }
}
// end recipe

// recipe: docs/guides/workflow-steps.md
public sealed class ClientErrorFilter : IStepFilter
{
    public async Task InvokeAsync(StepCall call, Func<Task> next)
    {
        try
        {
            await next();
        }
        catch (HttpRequestException exception) when (exception.StatusCode == HttpStatusCode.BadRequest)
        {
            throw MeshException.Refused("bad-request", $"The other system has refused '{call.Name}'.");
        }
    }
}
// end recipe

// recipe: docs/guides/workflow-steps.md
public sealed class CurrentTenant   // registered as scoped, like TenantDatabase
{
    public string? Name { get; set; }
}

public sealed class TenantDatabase(CurrentTenant tenant)
{
    public string Name { get; } = $"db-{tenant.Name ?? throw new InvalidOperationException("No tenant is selected.")}";
}

public sealed class TenantStepFilter : IStepFilter
{
    public Task InvokeAsync(StepCall call, Func<Task> next)
    {
        call.Step.Services.GetRequiredService<CurrentTenant>().Name = call.Key.Split('/')[0];
        return next();
    }
}

public sealed class ReportWorkflow : IWorkflowDefinition<string, string>
{
    public Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) =>
        context.StepAsync("read", step => step.Services.GetRequiredService<TenantDatabase>().Name, cancellationToken);
}
// end recipe

// recipe: docs/guides/workflow-views.md
[MeshService("bid")]
public interface IBid : IWorkflow<Offer, int>, IWorkflowView<BidView>
{
    ValueTask<int> Raise(Increase increase);   // a method with a result is a request
}

public sealed record Offer(string Bidder, int Cents);

public sealed record Increase(int Cents);

public enum BidStatus { Open, Raised, Closed }

public sealed record BidView([property: Indexed] string Bidder, [property: Indexed] BidStatus Status, int Cents);

public sealed class BidWorkflow : IWorkflowDefinition<Offer, int>
{
    public async Task<int> RunAsync(IWorkflowContext context, Offer offer, CancellationToken cancellationToken)
    {
        var end = context.Now + TimeSpan.FromDays(7);
        var first = new BidView(offer.Bidder, BidStatus.Open, offer.Cents);
        var last = await context.LoopAsync("raises", first, _ => context.Now < end, async (round, bid) =>
        {
            round.SetView(bid);
            var remaining = end > round.Now ? end - round.Now : TimeSpan.Zero;
            var request = await round.ReceiveRequestAsync<Increase, int>("raise", remaining, cancellationToken);
            if (request is { Value.Cents: > 0 } && request.Value.Cents <= int.MaxValue - bid.Cents)
            {
                bid = bid with { Status = BidStatus.Raised, Cents = bid.Cents + request.Value.Cents };
                request.Reply(bid.Cents);
            }
            else
            {
                request?.Refuse("bad-increase", "The increase is too small or too large.");
            }

            return bid;
        });

        context.SetView(last with { Status = BidStatus.Closed });
        return last.Cents;
    }
}
// end recipe

// recipe: docs/guides/workflow-steps.md
[MeshService("send-mail")]
public interface ISendMail : IWorkflow<Mail>, IWorkflowControl<Mail>;

public sealed record Mail(string Tenant, string To, string Text, DateTimeOffset? NotBefore = null);

public interface IMailer
{
    Task SendAsync(Mail mail, string idempotencyKey, CancellationToken cancellationToken);
}

public sealed class SendMailWorkflow : IWorkflowDefinition<Mail>
{
    public async Task RunAsync(IWorkflowContext context, Mail mail, CancellationToken cancellationToken)
    {
        if (mail.NotBefore is { } time)
        {
            await context.SleepUntilAsync("delay", time, cancellationToken);
        }

        var options = new StepOptions { Limit = "mail", Partition = mail.Tenant, MaxAttempts = 20 };
        await context.StepAsync(
            "send",
            step => step.Services.GetRequiredService<IMailer>().SendAsync(mail, step.Id, step.CancellationToken),
            options,
            cancellationToken);
    }
}
// end recipe

// recipe: docs/guides/reminders.md
[MeshService("reservation")]
public interface IReservation
{
    ValueTask Reserve();

    ValueTask Confirm();

    [MeshInternal]
    ValueTask Release();
}

public sealed record Reservation
{
    public string Status { get; init; } = "free";
}

public sealed class ReservationService(IState<Reservation> state, IReminders<IReservation> reminders) : IReservation
{
    public ValueTask Reserve()
    {
        if (state.Value.Status != "free")
        {
            throw MeshException.Refused("taken", "The item is already reserved.");
        }

        state.Value = new() { Status = "reserved" };
        reminders.Set("release", TimeSpan.FromMinutes(15), reservation => reservation.Release());
        return default;
    }

    public ValueTask Confirm()
    {
        if (state.Value.Status == "free")
        {
            throw MeshException.Refused("expired", "The reservation has expired.");
        }

        state.Value = new() { Status = "confirmed" };
        reminders.Cancel("release");
        return default;
    }

    public ValueTask Release()
    {
        state.Clear();
        return default;
    }
}
// end recipe

[MeshService("daily-report")]
public interface IDailyReport
{
    ValueTask Start();

    [MeshInternal]
    ValueTask Run(CancellationToken cancellation = default);
}

public interface IReportSender
{
    Task SendAsync(DateTimeOffset until, string idempotencyKey, CancellationToken cancellation);
}

public sealed class DailyReportService(
    IReminders<IDailyReport> reminders, IMeshOperation operation, IReportSender sender, TimeProvider clock) : IDailyReport
{
    public ValueTask Start()
    {
        reminders.Cron("daily", "0 19 * * *", "Europe/Berlin", job => job.Run());
        return default;
    }

    public async ValueTask Run(CancellationToken cancellation)
    {
        // Every attempt of one occurrence has the same ID and due time, even if it runs late.
        // DueTime is null if an operator retries the reminder after it was parked.
        await sender.SendAsync(until: operation.DueTime ?? clock.GetUtcNow(), idempotencyKey: operation.Id!, cancellation);
    }
}

public sealed class StartReports(IMesh mesh, IMeshState node, TimeProvider clock, ILogger<StartReports> log) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await node.WaitUntilReadyAsync(stoppingToken);
        while (true)
        {
            try
            {
                await mesh.Get<IDailyReport>("sales").Start();
                return;
            }
            catch (MeshException error)   // an unhandled exception would stop the application, for example during a database failover
            {
                log.LogWarning(error, "Failed to schedule the daily report");
                await Task.Delay(TimeSpan.FromSeconds(5), clock, stoppingToken);
            }
        }
    }
}
