using System.Security.Cryptography;
using System.Text;
using Mesh.Administration;
using Mesh.Gateway.Dashboard.Access;

namespace Mesh.Gateway.Dashboard.Forms;

/// <summary>What a form asks for.</summary>
/// <param name="Command">The corresponding <c>pbm</c> command, for the audit log.</param>
/// <param name="ResultUrl">The page that shows the result, from the dashboard's root.</param>
/// <param name="RunAsync">Makes the change, and may report its progress. It can outlive the request, so it must not use the request.</param>
internal sealed record Change(string Command, string ResultUrl, Func<Action<DashboardNotice>, CancellationToken, Task<ChangeResult>> RunAsync)
{
    /// <summary>Whether the change runs until it ends or is stopped. Any other change has a timeout.</summary>
    public bool IsLong { get; init; }

    /// <summary>Identifies what a confirmation has shown, in few characters.</summary>
    public static string GetFingerprint(params object?[] facts) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', facts))), 0, 8);

    /// <summary>Refuses a change whose subject is no longer the one that the operator has confirmed.</summary>
    public static void ThrowUnless(bool isUnchanged, string why)
    {
        if (!isUnchanged)
        {
            throw MeshException.Refused("changed", $"Nothing was changed, because {why}.");
        }
    }
}

/// <summary>How a change has ended: the notice for the operator, and the outcome and its detail for the audit log.</summary>
internal sealed record ChangeResult(DashboardNotice Notice, string Outcome = "done", string? Detail = null)
{
    public static ChangeResult From(PageError error, string outcome = "failed") =>
        new(new(error.Message, [], IsProblem: true) { ErrorStatus = error.Status, ErrorCode = error.Code }, outcome, error.Code);
}
