using Mesh.Faults.Records;

namespace Mesh.Faults.Services;

/// <summary>A counter that can't release its key while its store is closed.</summary>
internal sealed class Ledger(Recorder recorder, Store store) : Counter(recorder)
{
    /// <inheritdoc/>
    protected override Task SaveAsync(CancellationToken cancellation) => store.WaitUntilOpenAsync(cancellation);
}
