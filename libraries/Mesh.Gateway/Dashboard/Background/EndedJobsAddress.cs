using System.Globalization;
using Mesh.Administration;
using Mesh.Gateway.Dashboard.Access;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>The address of a list of ended jobs. Absent parts are empty.</summary>
/// <param name="Service">The service.</param>
/// <param name="Method">The method.</param>
/// <param name="Outcome">One of <see cref="Outcomes"/>.</param>
/// <param name="Before">The time before which the jobs have ended, as the user has typed it.</param>
/// <param name="After">Where the previous page has ended, as <c>TICKS/SERVICE/KEY</c>.</param>
internal sealed record EndedJobsAddress(string Service = "", string Method = "", string Outcome = "", string Before = "", string After = "")
{
    public static IReadOnlyList<string> Outcomes { get; } = ["succeeded", "canceled", "discarded", "replaced"];

    public string Url => OperatorPaths.CreateUrl(OperatorPaths.BackgroundEnded, [.. Parameters.Where(parameter => parameter.Value != "")]);

    public EndedJobFilter Filter => new(Service, Method, Outcome, FindNextPage() ?? FindTime());

    private (string Name, string? Value)[] Parameters =>
        [("service", Service), ("method", Method), ("outcome", Outcome), ("before", Before), ("after", After)];

    /// <summary>Returns the address in a query, or why the query has none.</summary>
    public static (EndedJobsAddress? Address, PageError? Error) Parse(IQueryCollection query)
    {
        var address = new EndedJobsAddress(Get("service").Trim(), Get("method").Trim(), Get("outcome"), Get("before").Trim(), Get("after"));
        var error = address switch
        {
            _ when address.Parameters.Any(parameter => parameter.Value!.Contains('\0', StringComparison.Ordinal)) =>
                "The filter must not contain a null character.",
            { Outcome: not "" } when !Outcomes.Contains(address.Outcome) => $"The outcome must be one of these: {string.Join(", ", Outcomes)}.",
            { Before: not "" } when address.FindTime() is null => "A time must have the form 2027-01-31T14:30.",
            { After: not "" } when address.FindNextPage() is null => "The position of the page is invalid. Open the first page.",
            _ => null,
        };
        return error is null ? (address, null) : (null, PageErrors.CreateInvalid(error));

        string Get(string field) => query[field].FirstOrDefault() ?? "";
    }

    public string GetPageUrl(EndPosition position) =>
        (this with { After = string.Create(CultureInfo.InvariantCulture, $"{position.Ended.UtcTicks}/{position.Service}/{position.Id}") }).Url;

    private EndPosition? FindTime() => WorkArguments.TryParseTime(Before) is { } time ? new(time.ToUniversalTime()) : null;

    private EndPosition? FindNextPage() => After.Split('/', 3) is [var time, var service, var key]
        && long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var ticks) && ticks <= DateTimeOffset.MaxValue.Ticks
            ? new(new(ticks, TimeSpan.Zero), service, key)
            : null;
}

/// <summary>What the list of ended jobs shows. The page is null if it could not be read.</summary>
internal sealed record EndedJobsModel(EndedJobsAddress Address, EndedJobPage? Page);
