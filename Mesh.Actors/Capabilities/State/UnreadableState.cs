using System.Text.Json.Serialization.Metadata;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>
/// Stored state that does not fit its type in this build. It stays as it is until a method assigns another one, or clears it.
/// </summary>
/// <param name="key">The key.</param>
/// <param name="json">What is stored.</param>
/// <param name="type">The type.</param>
/// <param name="fault">What the serializer has thrown.</param>
internal sealed class UnreadableState(DurableKey key, byte[] json, JsonTypeInfo type, Exception fault)
{
    /// <summary>What is stored.</summary>
    public byte[] Json => json;

    /// <summary>
    /// Returns the exception for a method that reads the state: a new one each time, since throwing modifies an exception.
    /// </summary>
    public IncompatibleStateException ToException() => IncompatibleStateException.OfUnreadable(
        $"Cannot read the stored state as {TypeNames.Of(type.Type)}: {JsonMisfit.Describe(json, type, fault)} Deploy the version that "
        + $"wrote the state. To discard the state, assign or clear it in a method without reading it, or run \"{DropCommand}\".",
        fault);

    private string DropCommand => key.Key.Length <= MaxKeyLength ? $"pbm state drop {key.Service} {key.Key}" : "pbm state drop SERVICE KEY";

    private const int MaxKeyLength = 40; // callers get 400 characters of the text
}
