using System.Collections.Immutable;

namespace Mesh.Workflows.Tests;

// Each workflow solves the problem of one folder of src/ in temporalio/samples-dotnet, in this repository's own code.

[MeshService("loyalty")]
public interface ILoyalty : IWorkflow<string, int>, IWorkflowView<Points>, IWorkflowControl<string>
{
    ValueTask Buy(Payment payment);
}

public sealed record Points(int Count, int Coupons);

public sealed class LoyaltyWorkflow : IWorkflowDefinition<string, int>
{
    public async Task<int> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) =>
        (await context.LoopAsync("purchases", new Points(0, 0), _ => true, async (round, points) =>
        {
            points = points with { Count = points.Count + (await round.ReceiveAsync<Payment>("purchase", cancellationToken)).Cents };
            if (points.Count >= 10_000)
            {
                await round.StepAsync("coupon", _ => { }, cancellationToken);
                points = new(points.Count - 10_000, points.Coupons + 1);
            }

            round.SetView(points);
            return points;
        })).Count;
}

[MeshService("alarm")]
public interface IAlarm : IWorkflow<DateTimeOffset, DateTimeOffset>, IWorkflowView<AlarmTime>
{
    ValueTask Move(AlarmTime time);
}

public sealed record AlarmTime([property: Indexed] DateTimeOffset At, [property: Indexed] string? Label = null);

public sealed class AlarmWorkflow : IWorkflowDefinition<DateTimeOffset, DateTimeOffset>
{
    public async Task<DateTimeOffset> RunAsync(IWorkflowContext context, DateTimeOffset input, CancellationToken cancellationToken)
    {
        await context.LoopAsync("wait", new AlarmTime(input), time => time.At > context.Now, async (round, time) =>
        {
            round.SetView(time);
            return await round.ReceiveAsync<AlarmTime>("move", time.At - round.Now, cancellationToken) ?? time;
        });
        return context.Now;
    }
}

[MeshService("charge")]
public interface ICharge : IWorkflow<int, string>
{
    [StartsInstance]
    ValueTask<string> Authorize(int input, Approval request);
}

public sealed class ChargeWorkflow : IWorkflowDefinition<int, string>
{
    public async Task<string> RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken)
    {
        var request = await context.ReceiveRequestAsync<Approval, string>("request", cancellationToken);
        request.Reply(await context.StepAsync("authorize", _ => $"authorized {input}", cancellationToken));
        await context.SleepAsync("settlement", TimeSpan.FromHours(1), cancellationToken);
        return await context.StepAsync("capture", _ => "captured", cancellationToken);
    }
}

[MeshService("basket")]
public interface IBasket : IWorkflow<string, int>, IWorkflowView<BasketTotal>
{
    [StartsInstance(Restart = WorkflowRestart.IfEnded, IfUnreceived = UnreceivedSignalAction.StartNextRun)]
    ValueTask<int> Add(string input, BasketItem item);

    ValueTask CheckOut(Approval approval);
}

public sealed record BasketItem(string Sku);

public sealed record BasketTotal(int Cents);

public sealed class BasketWorkflow : IWorkflowDefinition<string, int>
{
    public async Task<int> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken)
    {
        var checkout = context.ReceiveAsync<Approval>("checkout", cancellationToken);
        for (var (total, number) = (0, 0); ; number++)
        {
            var next = context.ReceiveRequestAsync<BasketItem, int>($"item {number}", cancellationToken);
            if (await Task.WhenAny(next, checkout) == checkout)
            {
                return total;
            }

            var request = await next;
            var sku = request.Value.Sku;
            if (await context.StepAsync($"price {number}", _ => sku == "tea" ? 300 : (int?)null, cancellationToken) is { } price)
            {
                context.SetView(new BasketTotal(total += price));
                request.Reply(total);
            }
            else
            {
                request.Refuse("unavailable", $"There is no {sku}.");
            }
        }
    }
}

[MeshService("wizard")]
public interface IWizard : IWorkflow<int, int>
{
    /// <summary>Returns the next screen.</summary>
    ValueTask<int> Submit(Screen screen);
}

public sealed record Screen(int Number);

public sealed class WizardWorkflow : IWorkflowDefinition<int, int>
{
    public Task<int> RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken) =>
        context.LoopAsync("screens", 1, screen => screen <= input, async (round, screen) =>
        {
            var request = await round.ReceiveRequestAsync<Screen, int>("submit", cancellationToken);
            if (request.Value.Number != screen)
            {
                request.Refuse("wrong-screen", $"The current screen is {screen}.");
                return screen;
            }

            await round.StepAsync("save", _ => { }, cancellationToken);
            request.Reply(screen + 1);
            return screen + 1;
        });
}

/// <summary>Has one holder at a time. The input is the time after which a holder loses the lock.</summary>
[MeshService("padlock")]
public interface IPadlock : IWorkflow<TimeSpan, int>, IWorkflowView<PadlockView>
{
    /// <summary>Returns the holder's number when the job has the lock.</summary>
    [StartsInstance]
    ValueTask<int> Acquire(TimeSpan input, Borrower borrower);

    ValueTask Release(Released released);
}

public sealed record Borrower(string Job);

public sealed record Released(int Number);

public sealed record PadlockView(string? Holder, int Number, DateTimeOffset Until);

public sealed class PadlockWorkflow : IWorkflowDefinition<TimeSpan, int>
{
    public async Task<int> RunAsync(IWorkflowContext context, TimeSpan input, CancellationToken cancellationToken) =>
        (await context.LoopAsync("holders", new PadlockView(null, 0, default), _ => true, async (round, padlock) =>
        {
            round.SetView(padlock);
            if (padlock.Holder is null)
            {
                var request = await round.ReceiveRequestAsync<Borrower, int>("acquire", cancellationToken);
                request.Reply(padlock.Number + 1);
                return new(request.Value.Job, padlock.Number + 1, round.Now + input);
            }

            // A holder that has lost the lock must not release it for its successor.
            var released = await round.ReceiveAsync<Released>("release", padlock.Until - round.Now, cancellationToken);
            return released is null || released.Number == padlock.Number ? padlock with { Holder = null } : padlock;
        })).Number;
}

/// <summary>Lends machines to jobs, and inspects the machines when nothing else has happened for ten minutes.</summary>
[MeshService("fleet")]
public interface IFleet : IWorkflow<int, int>, IWorkflowView<Fleet>
{
    [StartsInstance]
    ValueTask<int> Borrow(int input, Borrower borrower);

    ValueTask<bool> GiveBack(Returned returned);

    ValueTask Close(Approval approval);
}

public sealed record Returned(string Job);

public sealed record Fleet(ImmutableArray<string> Jobs, int Inspections, bool IsClosed);

public sealed class FleetWorkflow : IWorkflowDefinition<int, int>
{
    public async Task<int> RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken) =>
        (await context.LoopAsync("events", new Fleet([], 0, false), fleet => !fleet.IsClosed, async (round, fleet) =>
        {
            round.SetView(fleet);
            using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var borrow = round.ReceiveRequestAsync<Borrower, int>("borrow", race.Token);
            var giveBack = round.ReceiveRequestAsync<Returned, bool>("give back", race.Token);
            var close = round.ReceiveAsync<Approval>("close", TimeSpan.FromMinutes(10), race.Token);
            var first = await Task.WhenAny(borrow, giveBack, close);
            race.Cancel(); // the losers would otherwise take what arrives during a step

            if (first == borrow)
            {
                var request = await borrow;
                if (fleet.Jobs.Length == input)
                {
                    request.Refuse("no-machine", $"All {input} machines are in use.");
                    return fleet;
                }

                await round.StepAsync("prepare", _ => { }, cancellationToken);
                request.Reply(fleet.Jobs.Length + 1);
                return fleet with { Jobs = fleet.Jobs.Add(request.Value.Job) };
            }

            if (first == giveBack)
            {
                var request = await giveBack;
                await round.StepAsync("clean", _ => { }, cancellationToken);
                request.Reply(fleet.Jobs.Contains(request.Value.Job));
                return fleet with { Jobs = fleet.Jobs.Remove(request.Value.Job) };
            }

            if (await close is not null)
            {
                return fleet with { IsClosed = true };
            }

            await round.StepAsync("inspect", _ => { }, cancellationToken);
            return fleet with { Inspections = fleet.Inspections + 1 };
        })).Jobs.Length;
}

[MeshService("chat")]
public interface IChat : IWorkflow<string, string>, IWorkflowView<Conversation>
{
    [StartsInstance]
    ValueTask Say(string input, Prompt prompt);
}

public sealed record Prompt(string Text);

public sealed record Conversation(string Summary, ImmutableArray<string> Lines);

public sealed class ChatWorkflow : IWorkflowDefinition<string, string>
{
    public async Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) =>
        (await context.LoopAsync("turns", new Conversation("", []), _ => true, async (round, chat) =>
        {
            var prompt = await round.ReceiveAsync<Prompt>("prompt", cancellationToken);
            ImmutableArray<string> lines = [.. chat.Lines, await round.StepAsync("model", _ => $"re: {prompt.Text}", cancellationToken)];
            chat = lines.Length < 3
                ? chat with { Lines = lines }
                : new(await round.StepAsync("summarize", _ => $"{lines.Length} lines", cancellationToken), []);
            round.SetView(chat);
            return chat;
        })).Summary;
}
