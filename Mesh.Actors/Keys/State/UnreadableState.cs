using System.Text.Json.Serialization.Metadata;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>
/// Stored state that does not match its type in this build. It is kept unchanged until a method assigns or clears the state.
/// </summary>
/// <param name="key">The key.</param>
/// <param name="json">The stored JSON.</param>
/// <param name="type">The type.</param>
/// <param name="cause">The serializer's exception.</param>
internal sealed class UnreadableState(DurableKey key, byte[] json, JsonTypeInfo type, Exception cause)
{
    /// <summary>The stored JSON.</summary>
    public byte[] Json => json;

    /// <summary>
    /// Returns the exception for a method that reads the state: a new one each time, since throwing modifies an exception.
    /// </summary>
    public IncompatibleStateException ToException()
    {
        var problem = MemberRule.FindRename(json, type)
            ?? $"{JsonMismatch.Describe(json, type, cause)} Deploy the version that wrote the state. To discard the state, assign or clear "
            + $"it in a method without reading it, or run \"{DropCommand}\".";
        return IncompatibleStateException.ForUnreadable($"Cannot read the stored state as {TypeNames.Of(type.Type)}: {problem}", cause);
    }

    private string DropCommand => key.Key.Length <= MaxKeyLength ? $"pbm state drop {key.Service} {key.Key}" : "pbm state drop SERVICE KEY";

    private const int MaxKeyLength = 40; // callers get 400 characters of the text
}
