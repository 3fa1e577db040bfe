namespace Mesh;

/// <summary>The safeguards that are switched on. Immutable.</summary>
/// <remarks>Only tests and the fault suite call <see cref="Without"/>. No setting or public API switches a safeguard off.</remarks>
internal sealed class Safeguards
{
    /// <summary>The disabled safeguards. Null outside tests, so that <see cref="IsOn"/> costs one comparison.</summary>
    private readonly HashSet<Safeguard>? _disabled;

    private Safeguards(HashSet<Safeguard>? disabled) => _disabled = disabled;

    /// <summary>Every safeguard is on, as on every node outside tests.</summary>
    public static Safeguards All { get; } = new(null);

    public bool IsOn(Safeguard safeguard) => _disabled is null || !_disabled.Contains(safeguard);

    /// <summary>Returns a copy in which the given safeguards are also off.</summary>
    public Safeguards Without(params IEnumerable<Safeguard> safeguards) => new([.. _disabled ?? [], .. safeguards]);
}
