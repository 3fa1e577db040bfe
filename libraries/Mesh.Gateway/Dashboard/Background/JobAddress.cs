using Mesh.Gateway.Dashboard.Access;
using Mesh.Identity;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>The address of a job's page. Without a service, the page searches all services for the ID.</summary>
internal sealed record JobAddress(string? Service, string Id)
{
    public string Url => OperatorPaths.CreateUrl(OperatorPaths.BackgroundJob, ("service", Service), ("id", Id));

    public string CancelUrl => OperatorPaths.CreateUrl(OperatorPaths.BackgroundCancel, ("service", Service), ("id", Id));

    /// <summary>Returns the address in a query, or why the query has none.</summary>
    public static (JobAddress? Address, PageError? Error) Parse(IQueryCollection query)
    {
        var (service, id) = (query["service"].FirstOrDefault(), query["id"].FirstOrDefault() ?? "");
        if (service is not null && !NameRules.IsService(service))
        {
            return (null, PageErrors.CreateInvalid("The name of the service is invalid."));
        }

        if (string.IsNullOrWhiteSpace(id) || RequestKey.FaultOf(id) is not null || id.Contains('\0', StringComparison.Ordinal))
        {
            return (null, PageErrors.CreateInvalid("The job ID must have 1 to 1,024 bytes, and must not be blank or contain a null character."));
        }

        return (new JobAddress(service, id), null);
    }
}
