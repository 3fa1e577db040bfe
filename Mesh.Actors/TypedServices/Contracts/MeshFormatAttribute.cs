using System.Buffers;

namespace Mesh;

/// <summary>
/// Lets the calls of a contract travel between nodes in another format than JSON. Packages that bring a format derive an attribute from it.
/// </summary>
/// <remarks>
/// The service takes JSON as well: over HTTP, and from callers whose contract doesn't have the attribute yet. State in memory isn't
/// affected. One object serves all threads.
/// </remarks>
[AttributeUsage(AttributeTargets.Interface, Inherited = false)]
public abstract class MeshFormatAttribute : Attribute
{
    /// <summary>
    /// What caller and service compare, so that neither misreads the other: 1 to 63 lower-case letters, digits and hyphens, a letter first.
    /// A format that can't read its older self needs another name.
    /// </summary>
    public abstract string Name { get; }

    /// <summary>
    /// Returns a sentence for everything in a type that would not come back as it was. Called before there is data, and only for types that
    /// JSON brings back.
    /// </summary>
    /// <param name="type">The type of a parameter or a result.</param>
    /// <param name="what">What has this type, for example "its result".</param>
    public abstract IEnumerable<string> FaultsOf(Type type, string what);

    /// <summary>Writes a value.</summary>
    /// <typeparam name="T">The type that the contract names.</typeparam>
    /// <param name="output">Receives the bytes.</param>
    /// <param name="value">The value; null if the contract allows it.</param>
    public abstract void Write<T>(IBufferWriter<byte> output, T value);

    /// <summary>Reads a value. The bytes may come from anybody who can reach a node.</summary>
    /// <typeparam name="T">The type that the contract names.</typeparam>
    /// <param name="bytes">The value, and nothing else.</param>
    /// <exception cref="FormatException">The bytes are no such value; the message says why.</exception>
    public abstract T Read<T>(ReadOnlyMemory<byte> bytes);
}
