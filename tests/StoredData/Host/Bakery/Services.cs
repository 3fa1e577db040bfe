using Mesh;

namespace StoredData.Bakery;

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

public sealed class Oven(Journal journal) : IOven
{
    [MessageOptions(MaxAttempts = 2)]
    public async Task Bake(string item, CancellationToken cancellationToken)
    {
        journal.Write("bake", item);
        if (item == "endless")
        {
            await Task.Delay(Timeout.Infinite, cancellationToken);
        }
    }
}

[MeshService("shelf")]
public interface IShelf
{
    Task Fill();

    Task Remove();

    Task Inspect();
}

public sealed record Stock;

public sealed class Shelf(Journal journal, MeshKey key, IState<Stock> state, IMeshOperation operation) : IShelf, IFailedMessageHandler
{
    public async Task Fill() => journal.Write("fill", key.Value);

    public async Task Remove() => state.DeleteKey();

    [MessageOptions(MaxAttempts = 2)]
    public Task Inspect() => throw new IOException("The shelf is loose.");

    public ValueTask<bool> TryHandleAsync(FailedMessage failed, CancellationToken cancellationToken)
    {
        journal.Write("handle", $"{key.Value} {failed.Cause} {operation.DueTime?.Year ?? 0}");
        return new(true);
    }
}
