using System.Buffers;

namespace Mesh;

/// <summary>
/// The base class of attributes that select a serialization format other than JSON for the calls of a contract between nodes. To provide a
/// format, derive an attribute from this class.
/// </summary>
/// <remarks>
/// The service still accepts JSON, both over HTTP and from callers whose contract does not have the attribute yet. The attribute does not
/// affect state. Mesh uses one instance on all threads, so a derived class must be thread-safe.
/// </remarks>
[AttributeUsage(AttributeTargets.Interface, Inherited = false)]
public abstract class MeshFormatAttribute : Attribute
{
    /// <summary>
    /// The name of the format: 1 to 63 lowercase letters, digits and hyphens, starting with a letter. The caller and the service compare
    /// this name to ensure that they use the same format. Change the name if a new version of the format cannot read the old version.
    /// </summary>
    public abstract string Name { get; }

    /// <summary>
    /// Validates a type, and returns an error message for each part that would not survive a round trip through this format. Mesh calls
    /// this method when it reads a contract, and only for types that survive a round trip through JSON.
    /// </summary>
    /// <param name="type">The type of a parameter or a result.</param>
    /// <param name="what">The subject to use in error messages, for example "the result".</param>
    public abstract IEnumerable<string> FaultsOf(Type type, string what);

    /// <summary>Serializes a value.</summary>
    /// <typeparam name="T">The type that the contract declares.</typeparam>
    /// <param name="output">The buffer that receives the bytes.</param>
    /// <param name="value">The value. It can be null if the contract allows null.</param>
    public abstract void Write<T>(IBufferWriter<byte> output, T value);

    /// <summary>Deserializes a value. Treat the bytes as untrusted, because any client that can reach a node can send them.</summary>
    /// <typeparam name="T">The type that the contract declares.</typeparam>
    /// <param name="bytes">The bytes of exactly one value.</param>
    /// <exception cref="FormatException">The bytes are not a valid value of the type.</exception>
    public abstract T Read<T>(ReadOnlyMemory<byte> bytes);
}
