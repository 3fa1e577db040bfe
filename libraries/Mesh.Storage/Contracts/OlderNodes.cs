using System.Collections.Immutable;

namespace Mesh.Storage;

/// <summary>
/// Whether the store is used by nodes that know its schema only up to version 2. They know neither the ids of messages, nor which replies
/// are new. Thread-safe.
/// </summary>
internal sealed class OlderNodes
{
    private ImmutableArray<Func<bool>> _views = []; // of each node of this process

    /// <summary>Whether any node of this process currently sees one.</summary>
    public bool AreThere
    {
        get
        {
            foreach (var view in _views)
            {
                if (view())
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>Registers a node's view of them.</summary>
    public void Ask(Func<bool> view) => ImmutableInterlocked.Update(ref _views, views => views.Add(view));

    /// <summary>Unregisters a node's view.</summary>
    public void Forget(Func<bool> view) => ImmutableInterlocked.Update(ref _views, views => views.Remove(view));
}
