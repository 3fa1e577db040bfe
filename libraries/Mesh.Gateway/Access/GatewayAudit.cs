using Mesh.Administration;

namespace Mesh.Gateway.Access;

/// <summary>Audits the requests that change the state of nodes.</summary>
internal static class GatewayAudit
{
    /// <summary>Records a change before it is made. See <see cref="Audit.Begin"/>.</summary>
    /// <param name="context">The request for the change.</param>
    /// <param name="command">The change, if the target of the request does not identify it.</param>
    internal static (AuditedAction? Action, string? Fault) Begin(HttpContext context, string? command = null) =>
        Of(context).Begin(Who(context), command ?? Command(context));

    /// <summary>Records a change that its caller is not allowed to make.</summary>
    internal static void Refused(HttpContext context, string why) => Of(context).RecordRefusal(Who(context), Command(context), why);

    private static Audit Of(HttpContext context) => context.RequestServices.GetRequiredService<Audit>();

    private static AuditCaller Who(HttpContext context) => new(
        "gateway",
        CallerIdentity.Of(context)?.Caller.Name,
        null,
        $"{context.Connection.RemoteIpAddress}:{context.Connection.RemotePort}");

    private static string Command(HttpContext context) => $"{context.Request.Method} {context.Request.Path}{context.Request.QueryString}";
}
