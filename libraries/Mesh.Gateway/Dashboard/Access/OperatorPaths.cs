using System.Collections.Immutable;

namespace Mesh.Gateway.Dashboard.Access;

/// <summary>The paths of the pages for operators. Viewers can open only <see cref="Background"/>.</summary>
internal static class OperatorPaths
{
    internal const string KeyList = "/state";
    internal const string Key = "/state/key";
    internal const string WorkflowList = "/workflows";
    internal const string WorkflowInstance = "/workflows/instance";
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

    /// <summary>The gateway passes GET requests for these paths to the dashboard, and a sign-in can return to them.</summary>
    internal static ImmutableArray<string> All { get; } =
        [KeyList, Key, WorkflowList, WorkflowInstance, WorkflowLimit, Background, BackgroundList, BackgroundSettings, BackgroundJob, BackgroundEnded];

    /// <summary>The paths of the forms that change background work.</summary>
    internal static ImmutableArray<string> BackgroundForms { get; } = [BackgroundAction, BackgroundStop, BackgroundControl, BackgroundCancel];

    /// <summary>Returns an address relative to the dashboard's root. Parameters whose value is null are left out.</summary>
    /// <remarks>Keys belong in the query, because servers and proxies normalize slashes and dots in a path.</remarks>
    internal static string CreateUrl(string path, params (string Name, string? Value)[] parameters) =>
        path[1..] + string.Concat(parameters
            .Where(parameter => parameter.Value is not null)
            .Select((parameter, index) => $"{(index == 0 ? '?' : '&')}{parameter.Name}={Uri.EscapeDataString(parameter.Value!)}"));
}
