using Mesh.Gateway.Dashboard.Access;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>Lists ended jobs, finds a job by its ID, shows it, and cancels it after a confirmation.</summary>
internal static class JobPages
{
    /// <summary>The number of services that a search reads at the same time.</summary>
    private const int Concurrency = 4;

    private static readonly PageError Unknown = new(
        StatusCodes.Status404NotFound, "unknown-job", "No job with this ID is known. That does not tell you whether such a job has run.");

    internal static void Map(IEndpointRouteBuilder app)
    {
        app.MapGet(OperatorPaths.BackgroundJob, ShowAsync);
        app.MapGet(OperatorPaths.BackgroundEnded, ShowEndedAsync);
        app.MapPost(OperatorPaths.BackgroundCancel, CancelAsync);
    }

    private static Task ShowEndedAsync(HttpContext context)
    {
        var (address, error) = EndedJobsAddress.Parse(context.Request.Query);
        return address is null
            ? WorkForms.ShowErrorAsync(context, error!)
            : OperatorPage.ShowAsync<EndedJobsPage>(context, $"GET /{address.Url}", async _ =>
            {
                var work = context.RequestServices.GetRequiredService<WorkServices>();
                var (page, failure) = await WorkPages.CatchAsync(context, (_, _) => work.EndedJobs.ListAsync(address.Filter));
                return (new EndedJobsModel(address, page), failure);
            });
    }

    private static Task ShowAsync(HttpContext context)
    {
        var (address, error) = JobAddress.Parse(context.Request.Query);
        return address is null
            ? WorkForms.ShowErrorAsync(context, error!)
            : OperatorPage.ShowAsync<JobPage>(context, $"background job {address.Service ?? "*"} {address.Id}", _ => ReadAsync(context, address));
    }

    private static async Task<(object Model, PageError? Error)> ReadAsync(HttpContext context, JobAddress address)
    {
        var work = context.RequestServices.GetRequiredService<WorkServices>();
        var (jobs, error) = await WorkPages.CatchAsync(context, (background, token) => FindAsync(work, background, address, token));
        return (new JobModel(address, WorkPages.GetViewer(context), jobs), jobs is [] ? Unknown : error);
    }

    private static async Task<List<MeshJob>> FindAsync(
        WorkServices work, IMeshBackground background, JobAddress address, CancellationToken cancellationToken)
    {
        var jobs = new List<MeshJob>();
        foreach (var chunk in (await ListCandidatesAsync(work, address)).Chunk(Concurrency))
        {
            var found = await Task.WhenAll(chunk.Select(job => background.FindJobAsync(job.Service, job.Id, cancellationToken)));
            jobs.AddRange(found.OfType<MeshJob>());
        }

        return jobs;
    }

    private static async Task<(string Service, string Id)[]> ListCandidatesAsync(WorkServices work, JobAddress address)
    {
        if (address.Service is { } service)
        {
            return [(service, address.Id)];
        }

        // A pasted ID often has spaces around it, but an application can also choose such an ID.
        HashSet<string> ids = [address.Id, address.Id.Trim()];
        var rows = await work.Reader.ListNamesAsync();
        return [.. rows.Where(row => row.Kind != BackgroundSummaryKind.Limit).SelectMany(row => ids.Select(id => (row.Name, id)))];
    }

    private static async Task CancelAsync(HttpContext context)
    {
        if (await WorkForms.ReadAsync(context) is not { } form)
        {
            return;
        }

        var (address, error) = JobAddress.Parse(context.Request.Query);
        if (address is not { Service: { } service })
        {
            await WorkForms.ShowErrorAsync(context, error ?? WorkPageErrors.CreateInvalid("The request must contain the job's service."));
            return;
        }

        await (form["confirmed"] == "yes"
            ? ControlActions.RunAsync(context, ControlRequest.CreateCancellation(service, address.Id), address.Url)
            : OperatorPage.RenderAsync<JobCancellationPage>(context, error: null, new() { ["Model"] = address }));
    }
}

/// <summary>What the page of a job shows. Several services can have a job with one ID. The jobs are null if they could not be read.</summary>
internal sealed record JobModel(JobAddress Address, Viewer Viewer, IReadOnlyList<MeshJob>? Jobs);
