using Mesh.Primitives;

namespace Mesh.Contracts;

/// <summary>
/// What went wrong, for programs and for people. On the wire both are the reply's detail: <c>bad-count: The count is 0.</c>
/// </summary>
/// <param name="Code">1 to 63 lower-case letters, digits and hyphens, a letter first.</param>
/// <param name="Text">A sentence or more.</param>
internal readonly record struct ErrorText(string Code, string Text)
{
    public const string WantedCode = NameSyntax.Description;

    private const string Separator = ": ";

    public static bool IsCode(string code) => NameSyntax.IsValid(code);

    public static string Join(string code, string text) => code + Separator + text;

    /// <summary>Takes the code of a refusal or of "retry later" from its detail; any other result has the name of its reason.</summary>
    public static ErrorText Of(in RequestResult result)
    {
        var detail = string.IsNullOrWhiteSpace(result.Detail) ? "no further details are available." : result.Detail;
        var hasCode = result.Outcome == Outcome.Refused || RetryLaterRules.FindReason(result.Outcome, result.Reason, detail) is not null;
        var end = hasCode ? detail.IndexOf(Separator, StringComparison.Ordinal) : -1;
        return end > 0 && IsCode(detail[..end]) && !string.IsNullOrWhiteSpace(detail[end..][Separator.Length..])
            ? new(detail[..end], detail[(end + Separator.Length)..])
            : new(EnumNames.Of(result.Reason), detail);
    }
}
