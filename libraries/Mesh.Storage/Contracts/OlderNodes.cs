using System.Collections.Immutable;

namespace Mesh.Storage;

/// <summary>
/// Whether nodes use the store that know its tables only to version 2. They neither know the ids of messages, nor which replies are new. Thread-safe.
/// </summary>
internal sealed class OlderNodes
{
    private ImmutableArray<Func<bool>> _views = []; // of each node of this process

    /// <summary>Whether there are any now, as far as anybody knows.</summary>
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

    /// <summary>Asks one more node for them.</summary>
    public void Ask(Func<bool> view) => ImmutableInterlocked.Update(ref _views, views => views.Add(view));

    /// <summary>Asks a node no more.</summary>
    public void Forget(Func<bool> view) => ImmutableInterlocked.Update(ref _views, views => views.Remove(view));
}
