using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Dashboard.Forms;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>Lists ended jobs, finds a job by its ID, shows it, and cancels it after a confirmation.</summary>
internal static class JobPages
{
    /// <summary>The number of services that a search reads at the same time.</summary>
    private const int Concurrency = 4;

    private static readonly PageError Unknown = new(
        StatusCodes.Status404NotFound, "unknown-job", "No job with this ID is known. That does not tell you whether such a job has run.");

    private static readonly PageError Ended = new(
        StatusCodes.Status409Conflict, "already-ended", "The job has already ended, or is unknown. Nothing was changed by this request.");

    private static readonly PageError NoService = PageErrors.CreateInvalid("The request must contain the job's service.");

    internal static void Map(IEndpointRouteBuilder app)
    {
        app.MapGet(OperatorPaths.BackgroundJob, ShowAsync);
        app.MapGet(OperatorPaths.BackgroundEnded, ShowEndedAsync);
        app.MapGet(OperatorPaths.BackgroundCancel, ConfirmAsync);
        app.MapForm(OperatorPaths.BackgroundCancel, ParseCancellation);
    }

    private static Task ShowEndedAsync(HttpContext context)
    {
        var (address, error) = EndedJobsAddress.Parse(context.Request.Query);
        return address is null
            ? WorkPages.ShowErrorAsync(context, error!)
            : OperatorPage.ShowAsync<EndedJobsPage>(context, $"GET /{address.Url}", async _ =>
            {
                var work = context.RequestServices.GetRequiredService<WorkServices>();
                var (page, failure) = await WorkPages.CatchAsync(context, (_, _) => work.Reader.ListEndedAsync(address.Filter));
                return (new EndedJobsModel(address, page), failure);
            });
    }

    private static Task ShowAsync(HttpContext context)
    {
        var (address, error) = JobAddress.Parse(context.Request.Query);
        return address is null
            ? WorkPages.ShowErrorAsync(context, error!)
            : OperatorPage.ShowAsync<JobPage>(context, $"background job {address.Service ?? "*"} {address.Id}", _ => ReadAsync(context, address));
    }

    private static async Task<(object Model, PageError? Error)> ReadAsync(HttpContext context, JobAddress address)
    {
        var work = context.RequestServices.GetRequiredService<WorkServices>();
        var (jobs, error) = await WorkPages.CatchAsync(context, (background, token) => FindAsync(work, background, address, token));
        return (new JobModel(address, Viewer.Of(context), jobs), jobs is [] ? Unknown : error);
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

        if (jobs is [] && address.Service is { } service) // records can outlive their service
        {
            await work.Reader.ThrowIfUnknownAsync(service, isLimit: false);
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

    private static Task ConfirmAsync(HttpContext context)
    {
        var (address, invalid) = JobAddress.Parse(context.Request.Query);
        if (address is not { Service: { } service })
        {
            return WorkPages.ShowErrorAsync(context, invalid ?? NoService);
        }

        var work = context.RequestServices.GetRequiredService<WorkServices>();
        return OperatorPage.ShowAsync<JobCancellationPage>(context, $"background job {service} {address.Id}", async _ =>
        {
            // The numbers are read first, so the form cannot cancel a job that is newer than the one on the page.
            var (model, error) = await WorkPages.CatchAsync(context, async (background, token) => new JobCancellationModel(
                address,
                await work.Canceler.ListNumbersAsync(service, address.Id),
                (await FindAsync(work, background, address, token)).FirstOrDefault()));
            return model is { Numbers: not [], Job: not null } ? (model, null) : (new JobCancellationModel(address, [], Job: null), error ?? Ended);
        });
    }

    private static (Change?, PageError?) ParseCancellation(HttpContext context, IFormCollection form)
    {
        var (address, error) = JobAddress.Parse(context.Request.Query);
        var (work, confirmed) = (context.RequestServices.GetRequiredService<WorkServices>(), $"{form["confirmed"]}".Split(' '));
        if (address is not { Service: { } service })
        {
            return (null, error ?? NoService);
        }

        return work.FindBackground() is null
            ? (null, PageErrors.NoStore)
            : (new($"background cancel {service} {address.Id}", address.Url, (_, token) => CancelAsync(token)), null);

        async Task<ChangeResult> CancelAsync(CancellationToken cancellationToken) =>
            await work.Canceler.CancelAsync(service, address.Id, Check, cancellationToken)
                ? new(new("Canceled the job.", []))
                : ChangeResult.From(Ended);

        void Check(long number) => Change.ThrowUnless(confirmed.Contains($"{number}"), "another job has taken this ID since the confirmation");
    }
}

/// <summary>What the confirmation of a cancellation shows. The job is null if it cannot be canceled.</summary>
internal sealed record JobCancellationModel(JobAddress Address, long[] Numbers, MeshJob? Job);

/// <summary>What the page of a job shows. Several services can have a job with one ID. The jobs are null if they could not be read.</summary>
internal sealed record JobModel(JobAddress Address, Viewer Viewer, IReadOnlyList<MeshJob>? Jobs);
