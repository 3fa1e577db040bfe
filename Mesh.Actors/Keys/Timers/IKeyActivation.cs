namespace Mesh;

/// <summary>Keeps a key active without callers. A typed service takes this interface in its constructor. It requires a store.</summary>
public interface IKeyActivation
{
    /// <summary>
    /// Whether the key stays active on its node, and is activated again on its next node after a deployment or a crash. The value is
    /// committed with the request's other changes.
    /// </summary>
    /// <remarks>
    /// Each activation runs <see cref="IKeyLifecycle.OnActivatedAsync"/>. Set the value to false when the key's work is done, because
    /// such a key uses memory and never expires.
    /// </remarks>
    /// <exception cref="InvalidOperationException">The request has ended, or a read-only method sets the value.</exception>
    bool KeepActive { get; set; }
}
