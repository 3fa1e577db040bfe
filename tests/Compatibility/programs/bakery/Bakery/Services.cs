using System.Collections.Concurrent;
using Mesh;

namespace Bakery;

/// <summary>One run of the program. The site <c>new</c> is checked. The other sites write the fixtures, and some of their work fails or hangs.</summary>
public sealed record Site(string Name)
{
    public bool IsDrill => Name != "new";

    /// <summary>The work that has begun in this process.</summary>
    public ConcurrentQueue<string> Journal { get; } = new();

    public Task WorkAsync(string entry, bool hangs = false, CancellationToken cancellationToken = default)
    {
        Journal.Enqueue(entry);
        return hangs ? Task.Delay(Timeout.Infinite, cancellationToken) : Task.CompletedTask;
    }
}

/// <summary>No setting extends the life of a job's record, so the site <c>future</c> writes the records with this clock.</summary>
public sealed class FutureClock : TimeProvider
{
    public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddYears(100);
}

public sealed class BranchFilter : IMeshSendFilter
{
    public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);

    public void OnSend(MeshSend send) { }

    public string? GetJobKeyPrefix(MeshSend send) => send.Service == "oven" ? "north/" : null;
}

[MeshService("oven")]
public interface IOven
{
    Task Bake(string item, CancellationToken cancellationToken = default);
}

public sealed class Oven(Site site, IMesh mesh) : IOven
{
    [MessageOptions(MaxAttempts = 2)]
    public async Task Bake(string item, CancellationToken cancellationToken)
    {
        await site.WorkAsync($"bake {item}", hangs: item == "endless" || (site.IsDrill && item == "leased"), cancellationToken);
        if (site.IsDrill && item is "failed" or "discarded")
        {
            await mesh.SendAsync(messages => messages.To<IShelf>("spare").Send(shelf => shelf.Fill()), new() { MessageId = item }, cancellationToken);
            throw new IOException("The oven is cold.");
        }
    }
}

[MeshService("shelf")]
public interface IShelf
{
    Task Fill();

    Task Remove();

    Task PlanInspection(DateTimeOffset due);

    Task Inspect();
}

public sealed record Stock;

public sealed class Shelf(Site site, MeshKey key, IState<Stock> state, IReminders<IShelf> reminders, IMeshOperation operation)
    : IShelf, IFailedMessageHandler
{
    public Task Fill() => site.WorkAsync($"fill {key.Value}");

    public async Task Remove() => state.DeleteKey();

    public async Task PlanInspection(DateTimeOffset due) => reminders.Set("inspection", due, shelf => shelf.Inspect());

    [MessageOptions(MaxAttempts = 2)]
    public async Task Inspect()
    {
        await site.WorkAsync($"inspect {key.Value}", hangs: site.Name == "early");
        throw new IOException("The shelf is loose.");
    }

    public async ValueTask<bool> TryHandleAsync(FailedMessage failed, CancellationToken cancellationToken)
    {
        await site.WorkAsync($"handle {key.Value} {failed.Cause} {operation.DueTime?.Year ?? 0}", hangs: site.IsDrill, cancellationToken);
        return true;
    }
}
