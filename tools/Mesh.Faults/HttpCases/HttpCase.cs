namespace Mesh.Faults.HttpCases;

/// <summary>One thing that a proxy can get wrong.</summary>
/// <param name="What">What is sent, or what the server does.</param>
/// <param name="Source">The section of an RFC, or the behaviour that users know.</param>
/// <param name="Check">Returns null if all is right, or else what came.</param>
internal sealed record HttpCase(string What, string Source, Func<HttpTrial, Task<string?>> Check)
{
    public override string ToString() => What;

    /// <summary>A request line that arrives with another target, or as it was sent.</summary>
    internal static HttpCase Target(string sent, string source, params string[] right) => new($"`{sent}`", source, async trial =>
    {
        var response = await trial.SendAsync($"GET {sent}").ConfigureAwait(false);
        right = right.Length == 0 ? [sent] : right;
        return trial.Seen is not [var request, ..] ? $"refused: {response.Status}" : right.Contains(request.Target) ? null : $"`{request.Target}`";
    });

    /// <summary>Headers that arrive at the server as they should.</summary>
    internal static HttpCase Request(string what, string source, string headers, Func<SeenRequest, string?> found, string? right) => new(what, source, async trial =>
    {
        var response = await trial.SendAsync("GET /", headers).ConfigureAwait(false);
        return trial.Seen is not [var request, ..] ? $"refused: {response.Status}" : Differs(found(request), right);
    });

    /// <summary>A response that comes to the caller as it should.</summary>
    internal static HttpCase Response(string what, string source, ScriptedReply reply, Func<RawResponse, string?> found, string? right, string method = "GET") =>
        new(what, source, async trial =>
        {
            trial.Answer(reply);
            return Differs(found(await trial.SendAsync($"{method} /").ConfigureAwait(false)), right);
        });

    /// <summary>A request that breaks HTTP, and must not arrive, or arrive as one that means the same to both sides.</summary>
    internal static HttpCase Broken(string what, string source, string request, Func<SeenRequest, bool>? harmless = null) => new(what, source, async trial =>
    {
        var response = await trial.SendRawAsync(request).ConfigureAwait(false);
        return trial.Seen is [] ? response.Status is 0 or (>= 400 and < 500) ? null : $"{response.Status}"
            : harmless is not null && trial.Seen is [var seen] && harmless(seen) ? null : $"{trial.Seen.Length} requests arrive";
    });

    /// <summary>Returns what was found if it is wrong.</summary>
    internal static string? Differs(string? found, string? right) => found == right ? null : found is null ? "nothing" : $"`{Shown(found)}`";

    private static string Shown(string text) =>
        string.Concat(text.Take(60).Select(letter => letter is < ' ' or > '~' ? $"\\x{(int)letter:x2}" : letter == '|' ? "\\|" : $"{letter}"));
}
