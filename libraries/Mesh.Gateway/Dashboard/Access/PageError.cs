namespace Mesh.Gateway.Dashboard.Access;

/// <summary>Why an operator page cannot show what was requested.</summary>
/// <param name="Status">The HTTP status code of the page.</param>
/// <param name="Code">The error code. The audit log gets only this code, because the message may quote stored data.</param>
/// <param name="Message">The message for the user.</param>
public sealed record PageError(int Status, string Code, string Message)
{
    /// <summary>The link that follows the message; null if the page's navigation is enough.</summary>
    internal (string Text, string Url)? WayOn { get; init; }
}
