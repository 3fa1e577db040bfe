using System.Collections.Immutable;

namespace Mesh.Workflows.Tests;

// Each workflow solves the problem of one folder of src/ in temporalio/samples-dotnet, in this repository's own code.

[MeshService("loyalty")]
public interface ILoyalty : IWorkflow<string, int>, IWorkflowView<Points>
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
    [StartsInstance(Restart = WorkflowRestart.IfEnded)]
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

/// <summary>Lends each of its units to one job at a time. With one unit, it is a mutex.</summary>
[MeshService("pool")]
public interface IPool : IWorkflow<int, int>, IWorkflowView<Loans>
{
    /// <summary>Returns when the job has a unit.</summary>
    [StartsInstance]
    ValueTask<int> Borrow(int input, Borrower borrower);

    ValueTask Release(Released released);
}

public sealed record Borrower(string Job);

public sealed record Released(string Job);

public sealed record Loans(ImmutableArray<string> Jobs);

public sealed class PoolWorkflow : IWorkflowDefinition<int, int>
{
    public async Task<int> RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken) =>
        (await context.LoopAsync("loans", new Loans([]), _ => true, async (round, loans) =>
        {
            if (loans.Jobs.Length == input)
            {
                loans = new(loans.Jobs.Remove((await round.ReceiveAsync<Released>("release", cancellationToken)).Job));
            }
            else
            {
                var request = await round.ReceiveRequestAsync<Borrower, int>("borrow", cancellationToken);
                await round.StepAsync("prepare", _ => { }, cancellationToken);
                loans = new(loans.Jobs.Add(request.Value.Job));
                request.Reply(loans.Jobs.Length);
            }

            round.SetView(loans);
            return loans;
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
