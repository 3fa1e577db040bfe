using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>The result of a call that was made without its contract: see <see cref="TypedCall"/>.</summary>
/// <param name="IsReplied">Whether the method ran and returned.</param>
/// <param name="Json">The result as JSON; empty for a method without one, and for an error.</param>
/// <param name="Code">The machine-readable error: the service's own code, or the name of the <see cref="Reason"/>. Null on success.</param>
/// <param name="Text">The error message; null on success.</param>
internal readonly record struct TypedReply(bool IsReplied, ReadOnlyMemory<byte> Json, string? Code, string? Text)
{
    /// <summary>Reads a request's result.</summary>
    public static TypedReply From(in RequestResult result)
    {
        if (result.IsReplied)
        {
            return new(true, result.Payload, null, null);
        }

        var error = ErrorText.Of(result);
        return new(false, default, error.Code, error.Text);
    }
}
