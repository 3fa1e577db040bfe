using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>The store of a process without a node.</summary>
/// <remarks>It creates no tables, because with a wrong connection string the messages would then wait where no node reads them.</remarks>
internal sealed class DatabaseSenderStore(Func<IStoreProvider> getProvider) : SenderStore
{
    public override IStoreProvider Provider => field ??= getProvider();

    public override MailboxLimits Mailboxes { get; } = new(TimeProvider.System);

    protected override async Task<(StateStore Store, Func<Task> Close)> OpenAsync(CancellationToken cancellationToken)
    {
        var store = await StateStore.OpenAsync(Provider.CreateDatabase(mustExist: true), new() { RunsCleanup = false }, cancellationToken)
            .ConfigureAwait(false);
        return (store, () => store.DisposeAsync().AsTask());
    }
}
