using System.Globalization;

namespace Mesh.Contracts;

/// <summary>A request id, split into its parts. Parsing allocates nothing.</summary>
/// <remarks>
/// Stored replies are found by these texts, and nodes of different versions exchange them, so the four formats must not change:
/// <list type="bullet">
/// <item>A caller's id is visible ASCII. It has no space, so it cannot imitate the other formats.</item>
/// <item>A generated id is <c>NODE NUMBER</c>.</item>
/// <item>A nested call, which a stored service makes, has <c>~HASH-INDEX RUN</c> or <c>~HASH-INDEX RUN:ORIGIN</c>.</item>
/// <item>A message or a reminder has <c>NAME</c>, a line feed, and an optional <c>ORIGIN</c>. This id never leaves its node.</item>
/// </list>
/// </remarks>
internal readonly struct ParsedRequestId
{
    private const char NestedCallPrefix = '~';
    private const char RunSeparator = ' ';
    private const char OriginSeparator = ':';
    private const char BackgroundSeparator = '\n';

    // Positions in the text; -1 if the separator is absent.
    private readonly int _runSeparator;
    private readonly int _backgroundSeparator;
    private readonly int _originSeparator;

    private ParsedRequestId(string text)
    {
        Text = text;
        _runSeparator = text.StartsWith(NestedCallPrefix) ? text.LastIndexOf(RunSeparator) : -1;
        _backgroundSeparator = text.LastIndexOf(BackgroundSeparator);
        _originSeparator = IsNestedCall ? text.IndexOf(OriginSeparator, _runSeparator) : _backgroundSeparator;
    }

    /// <summary>The whole id.</summary>
    public string Text { get; }

    /// <summary>Whether a stored service sent the request while it handled another request.</summary>
    public bool IsNestedCall => _runSeparator >= 0;

    /// <summary>
    /// The id without the run of a nested call, which is the same each time the calling service runs. Otherwise the whole id.
    /// </summary>
    public string CallName => IsNestedCall ? Text[.._runSeparator] : Text;

    /// <summary>The id without its run and its origin. The names of the request's own nested calls are derived from this text.</summary>
    public string StableName => _backgroundSeparator >= 0 ? Text[.._backgroundSeparator] : CallName;

    /// <summary>
    /// The message or reminder that caused the request, directly or through other services; null if there is none. The request may be
    /// repeated for as long as its origin exists.
    /// </summary>
    public string? Origin => _originSeparator < 0 || _originSeparator == Text.Length - 1 ? null : Text[(_originSeparator + 1)..];

    public static ParsedRequestId Parse(string text) => new(text);

    /// <summary>Whether a caller chose the id. Every id that a node creates contains a space.</summary>
    public static bool IsFromCaller(string text) => !text.Contains(' ', StringComparison.Ordinal);

    /// <summary>Creates the id under which a message or a reminder runs.</summary>
    /// <param name="name">A unique name that is the same for each attempt.</param>
    /// <param name="origin">The origin under which the replies to its nested calls are kept; null if they are not kept.</param>
    public static string FormatBackgroundCall(string name, string? origin) => $"{name}{BackgroundSeparator}{origin}";

    /// <summary>Creates the id of a nested call.</summary>
    /// <param name="hash">Identifies the calling request, the target and the payload.</param>
    /// <param name="index">How many calls with the same hash this run has made before.</param>
    /// <param name="run">Identifies one run of the calling request.</param>
    /// <param name="origin">The <see cref="Origin"/> of the calling request.</param>
    public static string FormatNestedCall(string hash, int index, long run, string? origin) => origin is null
        ? string.Create(CultureInfo.InvariantCulture, $"{NestedCallPrefix}{hash}-{index}{RunSeparator}{run:x}")
        : string.Create(CultureInfo.InvariantCulture, $"{NestedCallPrefix}{hash}-{index}{RunSeparator}{run:x}{OriginSeparator}{origin}");
}
