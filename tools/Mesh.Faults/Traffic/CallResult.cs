using System.Text.Json;
using Mesh.Faults.Records;

namespace Mesh.Faults.Traffic;

/// <summary>The end of a call of a typed service.</summary>
/// <param name="Json">The result, empty if the method has none; null if the service refused the call, or the caller gave up.</param>
/// <param name="Code">Why the service refused it; null if it did not.</param>
/// <param name="Node">The node that answered.</param>
/// <param name="Span">From the first attempt to the answer.</param>
internal sealed record CallResult(string? Json, string? Code, string Node, Span Span)
{
    internal bool IsReplied => Json is not null;

    /// <summary>How long its caller waited.</summary>
    internal TimeSpan Took => Monotonic.Duration(Span.To - Span.From);

    /// <summary>Reads the result.</summary>
    /// <exception cref="InvalidOperationException">There is none.</exception>
    internal T Read<T>() => JsonSerializer.Deserialize<T>(Json ?? throw CreateException(), JsonSerializerOptions.Web)!;

    private InvalidOperationException CreateException() => new(Code is null
        ? $"A call got no result in {Took.TotalSeconds:0} s, and its caller stopped repeating it. See the logs of the nodes."
        : $"A call was refused with the code {Code}.");
}
