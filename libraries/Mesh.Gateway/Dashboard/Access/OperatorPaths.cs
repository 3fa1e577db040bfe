using System.Collections.Immutable;
using System.Text;
using Mesh.Gateway.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Mesh.Gateway.Dashboard.Access;

/// <summary>The paths of the pages for operators. Viewers can open only <see cref="Background"/>.</summary>
internal static class OperatorPaths
{
    internal const string Drain = "/drain";
    internal const string KeyList = "/state";
    internal const string Key = "/state/key";
    internal const string WorkflowList = "/workflows";
    internal const string WorkflowInstance = "/workflows/instance";
    internal const string WorkflowAction = "/workflows/action";
    internal const string WorkflowLimit = "/workflows/limit";
    internal const string Background = "/background";
    internal const string BackgroundList = "/background/list";
    internal const string BackgroundSettings = "/background/settings";
    internal const string BackgroundJob = "/background/job";
    internal const string BackgroundEnded = "/background/ended";
    internal const string BackgroundCancel = "/background/cancel";
    internal const string BackgroundAction = "/background/action";
    internal const string BackgroundStop = "/background/stop";
    internal const string BackgroundControl = "/background/control";

    /// <summary>The query parameter with the action whose result a page shows.</summary>
    internal const string Result = "result";

    /// <summary>The gateway passes GET requests for these paths to the dashboard, and a sign-in can return to them.</summary>
    internal static ImmutableArray<string> All { get; } =
    [
        KeyList, Key, WorkflowList, WorkflowInstance, WorkflowLimit, Background, BackgroundList, BackgroundSettings, BackgroundJob,
        BackgroundEnded, Drain, WorkflowAction, BackgroundAction, BackgroundCancel,
    ];

    /// <summary>The paths that receive the forms which change something. A GET request for such a path asks for the confirmation.</summary>
    internal static ImmutableArray<string> Forms { get; } =
        [Drain, WorkflowAction, BackgroundAction, BackgroundStop, BackgroundControl, BackgroundCancel];

    /// <summary>Returns the address of the requested page from the server's root, without the result of an action.</summary>
    internal static string GetCurrentUrl(HttpContext context) => GetWayBack(
        context, context.Request.PathBase + context.Request.Path + QueryString.Create(context.Request.Query.Where(part => part.Key != Result)));

    /// <summary>Returns the address if it is a page of the dashboard, or else the dashboard's root: this prevents open redirects.</summary>
    internal static string GetWayBack(HttpContext context, string? url)
    {
        var root = RootPath.Of(context);
        var path = url?.Split('?')[0];
        var isPage = path == root || All.Any(page => path == root + page[1..]);
        return isPage ? string.Concat(url!.EnumerateRunes().Select(Escape)) : root;

        // Kestrel throws on a header with anything that a URL must not have.
        static string Escape(Rune letter) => letter.Value is > ' ' and <= '~' ? $"{letter}" : Uri.EscapeDataString($"{letter}");
    }

    /// <summary>Returns the address of a page that also shows the result of an action.</summary>
    internal static string AddResult(string url, string action) => QueryHelpers.AddQueryString(url, Result, action);

    /// <summary>Returns an address relative to the dashboard's root. Parameters whose value is null are left out.</summary>
    /// <remarks>Keys belong in the query, because servers and proxies normalize slashes and dots in a path.</remarks>
    internal static string CreateUrl(string path, params (string Name, string? Value)[] parameters) =>
        path[1..] + string.Concat(parameters
            .Where(parameter => parameter.Value is not null)
            .Select((parameter, index) => $"{(index == 0 ? '?' : '&')}{parameter.Name}={Uri.EscapeDataString(parameter.Value!)}"));
}
