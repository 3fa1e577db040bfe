using Mesh;
using Mesh.Workflows;

namespace StoredData.Hotel;

/// <summary>A guest's stay. The result is the amount that the guest has paid.</summary>
[MeshService("stay")]
[AllowHttpControl]
public interface IStay : IWorkflow<Booking, int>
{
    ValueTask Pay(Payment payment);

    ValueTask Arrive(Arrival arrival);

    ValueTask Depart(Departure departure);

    /// <summary>A stay receives only the wish that it begins with.</summary>
    [StartsInstance(Restart = WorkflowRestart.IfEnded, IfUnreceived = UnreceivedSignalAction.StartNextRun)]
    ValueTask Book(Booking input, Wish wish);
}

public sealed record Booking(string Room);

public sealed record Payment(int Cents);

public sealed record Arrival;

public sealed record Departure;

public sealed record Wish(string Text);

public sealed class StayWorkflow : IWorkflowDefinition<Booking, int>
{
    public async Task<int> RunAsync(IWorkflowContext context, Booking booking, CancellationToken cancellationToken)
    {
        if (await context.ReceiveAsync<Wish>("wish", TimeSpan.Zero, cancellationToken) is { } wish)
        {
            context.To<IRoom>(booking.Room).Send("note", room => room.Note(wish.Text));
        }

        // The stored histories come from this code, which does not cancel the loser of the race.
        var deposit = context.ReceiveAsync<Payment>("deposit", cancellationToken);
        var winner = await Task.WhenAny(deposit, context.SleepAsync("deadline", TimeSpan.FromMilliseconds(100), cancellationToken));
        await winner;
        if (winner == deposit)
        {
            throw MeshException.Refused("too-early", "The guest has paid before the deadline.");
        }

        await context.ReceiveAsync<Arrival>("arrival", cancellationToken);
        var payment = await context.ReceiveAsync<Payment>("payment", cancellationToken);
        await context.ReceiveAsync<Departure>("departure", cancellationToken);
        return payment.Cents;
    }
}

/// <summary>A job with one worker. The result is <c>step.Run</c>.</summary>
[MeshService("cleaning")]
public interface ICleaning : IWorkflow<Chore, int>;

public sealed record Chore(string Room, string? Limit = null);

public sealed class CleaningWorkflow : IWorkflowDefinition<Chore, int>
{
    public Task<int> RunAsync(IWorkflowContext context, Chore chore, CancellationToken cancellationToken) =>
        context.StepAsync("clean", step => step.Run, new StepOptions { Limit = chore.Limit }, cancellationToken);
}

/// <summary>A fan-out behind a semaphore. The result names the site that has inspected each room.</summary>
[MeshService("inspection")]
[AllowHttpControl]
public interface IInspection : IWorkflow<Round, string[]>, IWorkflowControl<Round>;

public sealed record Round(string[] Rooms);

public sealed class InspectionWorkflow : IWorkflowDefinition<Round, string[]>
{
    public async Task<string[]> RunAsync(IWorkflowContext context, Round round, CancellationToken cancellationToken)
    {
        using var gate = new SemaphoreSlim(1);
        return await Task.WhenAll(round.Rooms.Select(async room =>
        {
            await gate.WaitAsync();
            try
            {
                return await context.StepAsync($"inspect {room}", _ => Journal.Site, new StepOptions { MaxAttempts = 1 }, cancellationToken);
            }
            finally
            {
                gate.Release();
            }
        }));
    }
}
