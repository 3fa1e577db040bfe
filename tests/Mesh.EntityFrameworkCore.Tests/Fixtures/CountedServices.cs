using Mesh.Workflows;

namespace Mesh.EntityFrameworkCore.Tests.Fixtures;

[MeshService("clerk")]
public interface IClerk
{
    ValueTask Note(string text);

    ValueTask Tell(string receiver, string text, int times);

    ValueTask Announce(string topicKey, string text);

    [ReadOnly]
    ValueTask<int> Count();

    [On<Circular>]
    ValueTask OnCircular(Circular circular);
}

[MeshService("recruiter")]
public interface IRecruiter
{
    ValueTask Hire(string text);
}

[MeshService("courier")]
public interface ICourier
{
    ValueTask Deliver(string text);
}

[MeshService("errand")]
public interface IErrand : IWorkflow<Errand>;

public sealed record Circular(string Text);

public sealed record Errand(string Text, string? Limit);

public sealed record Notes
{
    public int Count { get; init; }
}

public sealed class ClerkService(IState<Notes> state, IMessages messages, IEvents events, Effects effects) : IClerk
{
    public ValueTask Note(string text)
    {
        state.Value = new() { Count = state.Value.Count + 1 };
        effects.All.Enqueue(text);
        return default;
    }

    public ValueTask Tell(string receiver, string text, int times)
    {
        for (var sent = 0; sent < times; sent++)
        {
            messages.To<IClerk>(receiver).Send(clerk => clerk.Note(text));
        }

        return default;
    }

    public ValueTask Announce(string topicKey, string text)
    {
        events.Publish(topicKey, new Circular(text));
        return default;
    }

    public ValueTask<int> Count() => new(state.Value.Count);

    public ValueTask OnCircular(Circular circular) => Note(circular.Text);
}

public sealed class RecruiterService(IState<Notes> state, IMeshDb<OfficeDb> db, Effects effects) : IRecruiter
{
    public ValueTask Hire(string text)
    {
        state.Value = new() { Count = state.Value.Count + 1 };
        db.Context.Employees.Add(new(0));
        effects.All.Enqueue(text);
        return default;
    }
}

public sealed class CourierService(Effects effects) : ICourier
{
    public ValueTask Deliver(string text)
    {
        effects.All.Enqueue(text);
        return default;
    }
}

public sealed class ErrandJob(Effects effects) : IWorkflowDefinition<Errand>
{
    public Task RunAsync(IWorkflowContext context, Errand input, CancellationToken cancellationToken) => context.StepAsync(
        "run",
        _ =>
        {
            effects.All.Enqueue(input.Text);
            return Task.CompletedTask;
        },
        new StepOptions { Limit = input.Limit },
        cancellationToken);
}
