using System.Diagnostics;
using System.Text.Json;
using Mesh.Browser.Samples;
using Mesh.Browser.Views;
using Mesh.Faults.Processes;
using Mesh.Tests.Support;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Mesh.Browser.Scenarios;

/// <summary>Every form acts once, although the proxy sends it to two replicas. The login is OpenID Connect, and the proxy has TLS.</summary>
internal sealed class FormScenario(BalancedReplicas replicas, IPage page, Report report)
{
    private const string NamePrefix = "shop-api-7d9f8b6c5d-rep";

    private IMesh Cluster => replicas.Services.GetRequiredService<IMesh>();

    private IMeshBackground Background => replicas.Services.GetRequiredService<IMeshBackground>();

    /// <summary>Runs these checks and those of the layout, and saves screenshots if a folder is given.</summary>
    internal static async Task RunAsync(IBrowser browser, Report report, string? screenshotFolder = null)
    {
        if (!PostgresProcess.IsInstalled)
        {
            Console.WriteLine($"SKIPPED  the forms and the layout. {PostgresProcess.NotInstalled}");
            return;
        }

        await using var replicas = new BalancedReplicas(BalancedReplicas.AddEverything, NamePrefix);
        await replicas.StartAsync();
        await using var view = await ObservedPage.OpenAsync(browser);
        await view.Page.GotoAsync(replicas.Dashboard.AbsoluteUri);
        await view.Page.GetByText("Sign in as Anna").ClickAsync();
        await view.Page.WaitForURLAsync(replicas.Dashboard.AbsoluteUri);
        var scenario = new FormScenario(replicas, view.Page, report);
        await report.CheckAsync("a double click starts one run of a schedule", scenario.DoubleClickAsync);
        await report.CheckAsync("after the login has ended, a form leads through the provider and back", scenario.SignInAgainAsync);
        replicas.DuplicatesForms = true;
        await scenario.CheckControlsAsync();
        await scenario.CheckJobsAsync();
        await scenario.CheckWorkflowsAsync();
        replicas.DuplicatesForms = false;
        await LayoutScenario.RunAsync(replicas, view.Page, report, screenshotFolder);
        await report.CheckAsync("the page of an action whose replica was killed says that it was interrupted", scenario.KillAsync);
        replicas.DuplicatesForms = true;
        await scenario.CheckOnceAsync("mesh drain ", "is draining", () => scenario.UseAsync($"drain?node={NamePrefix}3", $"Drain {NamePrefix}3"));
    }

    private async Task<string> DoubleClickAsync()
    {
        await OpenAsync("background");
        await page.GetByLabel("Trigger yearly-invoices").ClickAsync();

        // The second click comes while the first request is under way, and aborts it.
        await page.GetByRole(AriaRole.Button, new() { Name = "Start one run now" }).EvaluateAsync("button => { button.click(); setTimeout(() => button.click(), 15); }");
        await page.GetByText("Triggered the schedule 'yearly-invoices'.").WaitForAsync();
        var runs = (await Background.ListSchedulesAsync()).Single(schedule => schedule.Name == "yearly-invoices").RecentRuns.Count;
        CheckFailedException.ThrowUnless(runs == 1 && CountBegun("background trigger") == 1, $"{runs} runs have started");
        return "";
    }

    private async Task<string> SignInAgainAsync()
    {
        await OpenAsync("background/settings?kind=service&name=billing");
        await page.Context.ClearCookiesAsync(new() { Name = ReplicaApp.LoginCookie });
        await PressAsync("Pause");
        await page.GetByRole(AriaRole.Link, new() { Name = "Open the page again" }).ClickAsync();
        await page.GetByText("Sign in as Anna").ClickAsync();
        await page.GetByText("Manage the service billing").WaitForAsync();
        CheckFailedException.ThrowUnless(CountBegun("background pause") == 0, "the form has acted without a login");

        await OpenAsync("background/ended");
        await page.Context.ClearCookiesAsync(new() { Name = ReplicaApp.LoginCookie });
        await PressAsync("Filter");
        await page.GetByText("Sign in as Anna").ClickAsync();
        await page.GetByText("Latest first").WaitForAsync();

        await page.GotoAsync(replicas.Provider.GetAlertUrl(new(replicas.Dashboard, "workflows")));
        await page.GetByRole(AriaRole.Link).ClickAsync();
        await page.Locator("#instances").WaitForAsync();
        return "";
    }

    private async Task CheckControlsAsync()
    {
        const string Schedule = BalancedReplicas.LongSchedule, Limit = "background/settings?kind=limit&name=carrier";
        await CheckOnceAsync("background trigger", "Triggered the schedule", () => UnfoldAsync($"Trigger {Schedule}", "Start one run now"));
        await CheckOnceAsync("background pause --schedule", "Paused the schedule", () => UnfoldAsync($"Pause {Schedule}", "Skip until resumed"));
        await CheckOnceAsync("background resume --schedule", "Resumed the schedule", () => UseAsync("background", $"Resume {Schedule}"));
        await CheckOnceAsync("background pause billing", "Paused 'billing'", () => UseAsync("background/settings?kind=service&name=billing", "Pause"));
        await CheckOnceAsync("background resume billing", "Resumed 'billing'", () => UseAsync("background", "Resume billing"));
        await CheckOnceAsync("background limit carrier --concurrency", "Changed the limit", async () =>
        {
            await OpenAsync(Limit);
            await page.GetByLabel("Steps at a time").FillAsync("2");
            await PressAsync("Change the limit");
        });
        await CheckOnceAsync("background limit carrier --reset", "Reset the limit", () => UseAsync(Limit, "Reset"));

        async Task UnfoldAsync(string summary, string button)
        {
            await OpenAsync("background");
            await page.GetByLabel(summary).ClickAsync();
            await PressAsync(button);
        }
    }

    private async Task CheckJobsAsync()
    {
        const string List = "background/list?kind=service&name=billing";
        string[] delayed = ["run", "delete", "cancel"];
        await Cluster.SendAsync(messages =>
            Array.ForEach(delayed, id => messages.Job<IBillingJobs>(id).EnqueueAfter(TimeSpan.FromDays(1), jobs => jobs.SendInvoice())));
        await FailAsync("charge-", 40);
        await CheckOnceAsync("background run-now", "Released 1 scheduled item", () => UseAsync($"{List}&state=scheduled", "Run now job run", "Run now"));
        await CheckOnceAsync("background delete", "Deleted 1 scheduled item", () => UseAsync($"{List}&state=scheduled", "Delete job delete", "Delete"));
        await CheckOnceAsync("background cancel", "Canceled the job.", () => UseAsync("background/cancel?service=billing&id=cancel", "Cancel the job"));
        await report.CheckAsync("after a cancellation, Back shows a page and sends nothing", async () =>
        {
            var response = await page.GoBackAsync();
            await page.GetByText("The job has already ended").WaitForAsync();
            CheckFailedException.ThrowUnless(response?.Request.Method == "GET", "the browser has sent a form again");
            return "";
        });
        await CheckOnceAsync("background retry billing --id", "Retried 1 failed item", () => UseAsync(List, "Retry job charge-1", "Retry"));
        await CheckOnceAsync("background retry billing --rate", "In progress: retry", StartLongActionAsync);
        await CheckOnceAsync("background stop", "The action was stopped.", () => PressAsync("Stop the action"));
    }

    private async Task CheckWorkflowsAsync()
    {
        await Cluster.Get<IDelivery>("blocked").StartAsync(new(SampleWorkflow.Buggy));
        await Cluster.Get<IDelivery>("waiting").StartAsync(new("tea"));
        await Cluster.Get<ISampleShipping>("failed").StartAsync(new("failed", BackgroundState.Failed));
        await Waiting.UntilAsync(async () => (await Cluster.Get<IDelivery>("blocked").GetStatusAsync()).Phase == WorkflowPhase.Blocked
            && (await Cluster.Get<ISampleShipping>("failed").GetStatusAsync()).Phase == WorkflowPhase.Failed);
        await CheckOnceAsync("workflows resume", "Resumed the instance.", () => UseAsync("workflows/instance?service=delivery&key=blocked", "Resume"));
        await CheckOnceAsync("workflows retry", "Retried the instance.", () => ConfirmAsync("ship-order", "failed", "Retry"));
        await CheckOnceAsync("workflows cancel", "Requested the cancellation", () => ConfirmAsync("delivery", "waiting", "Cancel"));
        await CheckOnceAsync("workflows terminate", "Terminated the instance.", () => ConfirmAsync("delivery", "blocked", "Terminate"));

        async Task ConfirmAsync(string service, string key, string verb)
        {
            await OpenAsync($"workflows/instance?service={service}&key={key}");
            await page.GetByRole(AriaRole.Link, new() { Name = $"{verb}…" }).ClickAsync();
            await PressAsync($"{verb} the instance");
        }
    }

    private async Task<string> KillAsync()
    {
        var app = replicas.Describe("doomed");
        var start = new ProcessStartInfo("dotnet", [typeof(FormScenario).Assembly.Location, "replica", JsonSerializer.Serialize(app)]);
        await using var process = ChildProcess.Start(start, Path.Combine(app.Folder, "doomed.log"));
        try
        {
            replicas.PinnedUrl = app.Url;
            await Waiting.UntilAsync(async () => (await page.APIRequest.GetAsync(new Uri(replicas.Dashboard, "health/ready").AbsoluteUri)).Ok);
            await StartLongActionAsync();
            await page.GetByText("In progress: retry").WaitForAsync();
            process.Send(Signal.Kill);
        }
        finally
        {
            replicas.PinnedUrl = null;
        }

        await page.ReloadAsync();
        await page.GetByText("The action may have been interrupted.").WaitForAsync();
        await Waiting.UntilAsync(() => Task.FromResult(replicas.Services.GetRequiredService<IMeshState>().View.Members.Length == 3));
        return await page.Locator(".notice p").First.InnerTextAsync();
    }

    private async Task StartLongActionAsync()
    {
        await UseAsync("background/list?kind=service&name=billing", "Retry all…");
        await page.GetByLabel("Items per second").FillAsync("1");
        await PressAsync("Retry");
    }

    private async Task FailAsync(string prefix, int count)
    {
        await Cluster.SendAsync(messages =>
            Array.ForEach(SampleWork.CreateKeys(prefix, 1, count), id => messages.Job<IBillingJobs>(id).Enqueue(jobs => jobs.Charge())));
        await Waiting.UntilAsync(async () =>
            (await Background.ListAsync(new() { Name = "billing", State = BackgroundState.Failed, KeyPrefix = prefix })).Items.Count == count);
    }

    /// <summary>Checks that a form is audited once, that both of its requests lead to one result, and that a reload shows that result.</summary>
    private Task CheckOnceAsync(string command, string notice, Func<Task> send) => report.CheckAsync($"sent twice, acts once: {command.Trim()}", async () =>
    {
        var before = CountBegun(command);
        replicas.DuplicateResults.Clear();
        await send();
        await page.Locator(".notice", new() { HasText = notice }).First.WaitForAsync();
        await Waiting.UntilAsync(() => Task.FromResult(!replicas.DuplicateResults.IsEmpty));
        var other = replicas.DuplicateResults.Single();
        CheckFailedException.ThrowUnless(other is not null && page.Url.EndsWith(other, StringComparison.Ordinal), $"{page.Url} differs from {other}");
        if (!command.StartsWith("mesh drain", StringComparison.Ordinal)) // the drained replica may be gone by now
        {
            await page.ReloadAsync();
            await page.Locator(".notice", new() { HasText = notice }).First.WaitForAsync();
        }

        CheckFailedException.ThrowUnless(CountBegun(command) == before + 1, $"the audit log has {CountBegun(command) - before} actions");
        return "";
    });

    private int CountBegun(string command) =>
        replicas.ReadAudit().Count(entry => entry is { Outcome: "begun", Token: "anna" } && entry.Command!.StartsWith(command, StringComparison.Ordinal));

    private async Task UseAsync(string url, params string[] buttons)
    {
        await OpenAsync(url);
        foreach (var button in buttons)
        {
            await PressAsync(button);
        }
    }

    private async Task OpenAsync(string url) => await page.GotoAsync(new Uri(replicas.Dashboard, url).AbsoluteUri);

    private Task PressAsync(string name) => page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true }).ClickAsync();
}
