namespace Mesh.Workflows;

/// <summary>The error messages that callers, <c>pbm</c> and the dashboard share.</summary>
internal static class WorkflowErrors
{
    public static string DescribeMissing(string service, string key) =>
        $"The workflow instance {service}/{key} does not exist. It has not been started, or was deleted after it had ended. If its "
        + "start was sent as a message, that message may still be waiting, or may be parked.";
}
