"""A small Django program in one file: visitors give their name, and upload files."""
from django.conf import settings
from django.core.files.storage import default_storage
from django.core.wsgi import get_wsgi_application
from django.http import FileResponse, HttpResponse
from django.middleware.csrf import get_token
from django.shortcuts import redirect
from django.urls import path
from django.utils.html import format_html, format_html_join

settings.configure(
    SECRET_KEY="replace this: all nodes need the same",
    ALLOWED_HOSTS=["django.test", "127.0.0.1"],
    ROOT_URLCONF=__name__,
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware", "django.middleware.csrf.CsrfViewMiddleware"],
    # Sessions are in the Valkey of `valkey: yes`, and uploads in the folder of `sync:`.
    SESSION_ENGINE="django.contrib.sessions.backends.cache",
    CACHES={"default": {"BACKEND": "django.core.cache.backends.redis.RedisCache", "LOCATION": "redis://localhost:6379"}},
    MEDIA_ROOT="/srv/django-files",
)

FORM = (
    '<form method="post" action="{}" enctype="multipart/form-data">'
    '<input type="hidden" name="csrfmiddlewaretoken" value="{}"><input type="{}" name="{}"><button>Send</button></form>'
)


def start(request):
    if "name" not in request.session:
        return HttpResponse(format_html(FORM, "/login", get_token(request), "text", "name"))
    names = [name for name in default_storage.listdir("")[1] if not name.startswith(".")]
    links = format_html_join("", '<p><a href="/files/{0}">{0}</a>', ([name] for name in names))
    form = format_html(FORM, "/files", get_token(request), "file", "file")
    return HttpResponse(format_html("Hello, {}. {}{}", request.session["name"], form, links))


def login(request):
    request.session["name"] = request.POST["name"]
    return redirect("/")


def upload(request):
    if "name" in request.session:
        default_storage.save(request.FILES["file"].name, request.FILES["file"])
    return redirect("/")


def download(request, name):
    return FileResponse(default_storage.open(name), as_attachment=True)


urlpatterns = [path("", start), path("login", login), path("files", upload), path("files/<name>", download)]
application = get_wsgi_application()
