namespace Mesh.Gateway.Dashboard.Access;

/// <summary>A user of the dashboard, with permissions.</summary>
/// <param name="Name">The name of the user's token, or of the application's user; null without authentication.</param>
/// <param name="MayLook">Whether the user may see anything.</param>
/// <param name="MayDrain">Whether the user may drain nodes.</param>
public sealed record Viewer(string? Name, bool MayLook, bool MayDrain)
{
    /// <summary>Whether the user may read the stored data of services, as an operator may with <c>pbm state show</c>.</summary>
    public bool MayReadStoredData { get; init; }

    /// <summary>Whether a policy of the application has admitted the user, who then has no session of the dashboard.</summary>
    internal bool IsApplicationUser { get; init; }

    /// <summary>Tells the user how to become an operator. The text continues a sentence.</summary>
    internal string OperatorHint => IsApplicationUser
        ? "ask your administrator for the operator role of this dashboard"
        : "sign in with a token that has the scope mesh.operator";

    /// <summary>Whether the user may change background work and workflow instances. Like a drain, that needs a signed-in operator.</summary>
    internal bool MayManageBackground => MayDrain;

    /// <summary>A user without a valid token, on a gateway that authenticates.</summary>
    internal static Viewer Unauthenticated { get; } = new(null, false, false);

    /// <summary>Any user of a gateway without authentication. Changes are not allowed, because nothing identifies who makes them.</summary>
    internal static Viewer Anybody { get; } = new(null, true, false);

    /// <summary>Any user of an application in development, whose gateway has no tokens, and which only this machine can reach.</summary>
    internal static Viewer Local { get; } = Anybody with { MayReadStoredData = true };

    /// <summary>Returns the user of a request.</summary>
    internal static Viewer Of(HttpContext context) => context.RequestServices.GetRequiredService<DashboardAccess>().Of(context.User);
}
