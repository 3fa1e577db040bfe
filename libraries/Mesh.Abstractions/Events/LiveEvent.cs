namespace Mesh.TypedServices;

/// <summary>An event on its way to listeners.</summary>
/// <param name="number">See <see cref="MeshEvent{T}.Number"/>.</param>
/// <param name="value">The event as JSON, maybe on several lines, and maybe with the mark of a <see cref="RestrictedEvent"/>.</param>
internal sealed class LiveEvent(long number, ReadOnlyMemory<byte> value)
{
    private const int Overhead = 160; // this object, its place in lists, and the rest of the message that it came in

    public long Number => number;

    public ReadOnlyMemory<byte> Value => value;

    public ReadOnlyMemory<byte> Json => RestrictedEvent.Split(value).Json;

    /// <summary>About how much memory it takes.</summary>
    public int Bytes => value.Length + Overhead;

    /// <summary>The event as a listener has read it, if others can have the same object.</summary>
    public object? Shared { get; set; }
}
