using System.Runtime.CompilerServices;
using Mesh.Contracts;

namespace Mesh.Services;

/// <content>
/// A request follows a chain of references to its key's state, and with thousands of keys each of them misses the processor's cache. In a
/// short loop over several requests the processor waits for their misses at the same time.
/// </content>
internal sealed partial class KeyedHost
{
    /// <inheritdoc/>
    public override void Prefetch(ReadOnlySpan<IncomingRequest> next)
    {
        var found = default(PrefetchedKeys);
        var count = 0;
        foreach (ref readonly var request in next)
        {
            if (request.Key is { } key && Activations.TryGetValue(key, out found[count]))
            {
                count++;
            }
        }

        foreach (var activation in found[..count])
        {
            activation!.Handler.Prefetch();
        }
    }

    [InlineArray(MaxPrefetched)]
    private struct PrefetchedKeys
    {
        private Activation? _first;
    }
}
